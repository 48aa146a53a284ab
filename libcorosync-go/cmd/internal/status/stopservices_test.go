package status

import (
	"slices"
	"testing"
)

func riskKinds(v *StopVerdict) (kinds []string) {
	for _, r := range v.Risks {
		kinds = append(kinds, r.Kind)
	}
	return kinds
}

// Stop and removal give the same answer about the data and the jobs of node a.
func TestCopiesAndJobsKeepANode(t *testing.T) {
	stat := func(c *Cluster, name, value string, nodes ...uint32) {
		for _, id := range nodes {
			c.Node(id).keys[componentPrefix+"kv."+name] = value
		}
	}
	silence := func(c *Cluster) {
		c.Node(1).Answers = false
		delete(c.Node(1).keys, "runtime.components.kv.state")
	}
	lock := func(waiting ...Want) func(*Cluster) {
		return func(c *Cluster) { c.Services.Locks = []Lock{{Name: "job", Held: []Want{{1, true}}, Waiting: waiting}} }
	}
	for name, tc := range map[string]struct {
		spoil func(*Cluster)
		want  []string
	}{
		"three copies":             {func(*Cluster) {}, nil},
		"an earlier release":       {func(c *Cluster) { stat(c, "complete", "", 2, 3) }, nil},
		"two nodes still receive":  {func(c *Cluster) { stat(c, "complete", "0", 2, 3); stat(c, "received", "9", 2, 3) }, []string{riskData}},
		"one node still receives":  {func(c *Cluster) { stat(c, "complete", "0", 3) }, []string{riskData}},
		"the others do not serve":  {func(c *Cluster) { stat(c, "serving", "0", 2, 3) }, []string{riskData}},
		"a is silent":              {silence, nil},
		"and has the only copy":    {func(c *Cluster) { silence(c); stat(c, "complete", "0", 2, 3) }, []string{riskData}},
		"a job":                    {lock(), []string{riskJobs}},
		"a job with a successor":   {lock(Want{2, true}), nil},
		"its successor goes along": {lock(Want{1, true}), []string{riskJobs}},
	} {
		c := assemble(healthy(), 1, noon)
		delete(c.Node(1).keys, "quorum.provider")
		for _, n := range c.Nodes {
			n.keys["runtime.components.kv.state"], n.keys["service.kv.durable"] = "running", "yes"
		}
		stat(c, "complete", "1", 1, 2, 3)
		tc.spoil(c)
		for _, v := range []*StopVerdict{c.okToStop(failureSet{nodes: []uint32{1}}), c.okToRemove([]uint32{1})} {
			if !slices.Equal(riskKinds(v), tc.want) || v.OK != (tc.want == nil) {
				t.Errorf("%s: %+v", name, v)
			}
		}
	}
}

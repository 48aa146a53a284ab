package sim

// replaceMutants lose or spoil a part of what a daemon hands over to the one that takes its place.
var replaceMutants = []codeMutant{
	{name: "fields of another release are told by their place", file: "../lcr/handover/fields.go", plan: "replaced", seeds: 5, edits: []edit{
		{"	return own, nil\n", "	if MUTANT {\n		copy(own, l.written)\n	}\n	return own, nil\n"}}},
	{name: "messages that wait are not handed over", file: "totem/pg/handover.go", plan: "replaced", seeds: 50, edits: []edit{
		{"	s.Value(\"pg\", p)\n", "	if !MUTANT {\n		s.Value(\"pg\", p)\n	}\n"}}},
	{name: "services are handed over in a synchronisation", file: "service/handover.go", plan: "replaced", seeds: 50,
		edits: []edit{{"(r.syncing || r.stopping)", "(r.syncing && !MUTANT || r.stopping)"}},
		also:  []codeMutant{{file: "syncengine/handover.go", edits: []edit{{"r.Running()", "r.Running() && !MUTANT"}}}}},
	{name: "members of groups are not handed over", file: "engine/cpg/handover.go", plan: "replaced", seeds: 20, edits: []edit{
		{"		for _, p := range procs {\n", "		for _, p := range procs {\n			if MUTANT {\n				break\n			}\n"}}},
	{name: "keys are not followed any more", file: "engine/cmap/handover.go", plan: "replaced", seeds: 100, edits: []edit{
		{"		t.icmap, err = e.api.DB().TrackNow(t.key, t.kind, t.changed(e))\n",
			"		if MUTANT {\n			return nil\n		}\n		t.icmap, err = e.api.DB().TrackNow(t.key, t.kind, t.changed(e))\n"}}},
	{name: "who follows the quorum is forgotten", file: "engine/quorum/handover.go", plan: "replaced", seeds: 50, edits: []edit{
		{"		if cl := clients[id]; cl != nil {\n", "		if cl := clients[id]; cl != nil && !MUTANT {\n"}}},
	{name: "votes are not handed over", file: "engine/votequorum/handover.go", plan: "replaced", seeds: 50, edits: []edit{
		{"	e.handNodes(s)\n", "	if !MUTANT {\n		e.handNodes(s)\n	}\n"}}},
	{name: "a decision on votes is not waited for any more", file: "engine/votequorum/handover.go", in: "engine/votequorum", by: "TestUpgradeKeepsAgreementDeadline", edits: []edit{
		{"	e.agreement.resume(e.api, e.agreementExpired)\n", "	if !MUTANT {\n		e.agreement.resume(e.api, e.agreementExpired)\n	}\n"}}},
}

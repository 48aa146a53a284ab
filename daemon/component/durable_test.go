package component

import "testing"

func TestPendingDurability(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	expect := func(configured string, wantNotYet, wantStill int) {
		t.Helper()
		must(t, r.cfg.DB.SetString("service."+c.Name+".durable", configured))
		if notYet, still := r.PendingDurability(); len(notYet) != wantNotYet || len(still) != wantStill {
			t.Errorf("not yet durable: %v, still durable: %v", notYet, still)
		}
	}
	r.send(c, "X_WATCHDOG=15000")
	expect("no", 0, 0)
	expect("yes", 1, 0)
	r.write(c, "exit")
	r.until(func() bool { return c.Restarts == 1 && c.current != nil && c.current.Ready })
	expect("yes", 1, 0) // like a component that predates the option
	r.send(c, "X_WATCHDOG=15000")
	expect("yes", 0, 0)
	expect("no", 0, 1)
}

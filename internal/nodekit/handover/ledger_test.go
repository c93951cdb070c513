package handover

import (
	"errors"
	"testing"
	"time"
)

const (
	data    = "3 values"
	version = 5
	began   = time.Minute // the time at which the stop begins
)

// stoppingLedger returns the ledger of n0 at the beginning of its stop. Its peers are n1 and n2.
func stoppingLedger() *Ledger {
	l := NewLedger("n0", []string{"n0", "n1", "n2"})
	l.Observe("n1", 1)
	l.Require(version, began)
	return l
}

func TestStatusFollowsTheConfirmations(t *testing.T) {
	type event func(*Ledger)
	confirm := func(peer string, version int64) event { return func(l *Ledger) { l.Confirm(peer, version, false) } }
	transient := func(peer string) event { return func(l *Ledger) { l.Confirm(peer, version, true) } }
	stopping := func(peer string) event { return func(l *Ledger) { l.MarkStopping(peer) } }
	observe := func(incarnation int64) event { return func(l *Ledger) { l.Observe("n1", incarnation) } }
	require := func(version int64) event { return func(l *Ledger) { l.Require(version, began+Grace) } }
	serve := func(result error) event { return func(l *Ledger) { l.Serve("n1", func() {})(result) } }
	first, second := confirm("n1", version), confirm("n2", version)
	safe, complete := Status{}, Status{Futile: true}
	unconfirmed, hopeless := Status{Remains: data}, Status{Remains: data, Futile: true}
	owing := Status{Busy: true, Futile: true}

	for _, c := range []struct {
		name   string
		events []event
		waited time.Duration
		want   Status
	}{
		{"no peer confirms", nil, time.Hour, unconfirmed},
		{"the second peer gets a grace period", []event{first}, Grace - 1, Status{Busy: true}},
		{"one copy is enough", []event{first}, Grace, safe},
		{"all peers confirm", []event{first, second}, 0, complete},
		{"an older version does not count", []event{confirm("n1", version-1)}, Grace, unconfirmed},
		{"confirmations are reordered", []event{first, confirm("n1", version-1)}, Grace, safe},
		{"a new write starts over", []event{first, require(version + 1)}, Grace, Status{Remains: data, Busy: true}},
		{"a repeated poll changes nothing", []event{first, require(version)}, Grace, safe},
		{"the peer restarts", []event{first, observe(2)}, Grace, unconfirmed},
		{"the peer keeps running", []event{first, observe(1)}, Grace, safe},
		{"all copies are transient", []event{transient("n1"), transient("n2")}, 0, hopeless},
		{"a copy becomes transient", []event{first, transient("n1")}, Grace, unconfirmed},
		{"a copy stays transient", []event{transient("n1"), first}, Grace, unconfirmed},
		{"a transient peer returns", []event{transient("n1"), observe(2), first}, Grace, safe},
		{"stopping peers are awaited", []event{stopping("n1"), stopping("n2")}, JointStopTimeout - 1, Status{Remains: data, Busy: true}},
		{"stopping peers are given up", []event{stopping("n1"), stopping("n2")}, JointStopTimeout, hopeless},
		{"a running peer is not given up", []event{stopping("n1")}, time.Hour, unconfirmed},
		{"a stopping peer needs a confirmation", []event{first, second, stopping("n1")}, Grace, owing},
		{"a stopping peer has its confirmation", []event{first, second, serve(nil)}, 0, complete},
		{"its second request fails", []event{first, second, serve(nil), serve(errors.New("full"))}, Grace, owing},
	} {
		l := stoppingLedger()
		for _, apply := range c.events {
			apply(l)
		}
		if got := l.Status(data, began+c.waited); got != c.want {
			t.Errorf("%s: the status is %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestSingleNodeKeepsItsDataAndDoesNotWait(t *testing.T) {
	l := NewLedger("n0", []string{"n0"})
	if l.Begun() {
		t.Error("the stop has begun without Require")
	}
	l.Require(version, began)
	if got := l.Status(data, began); !l.Begun() || !got.Done() || got.Remains != data {
		t.Errorf("begun: %v, status: %+v", l.Begun(), got)
	}
}

func TestOnlyASuccessfulSyncIsConfirmedToTheSameIncarnation(t *testing.T) {
	for _, c := range []struct {
		result      error
		incarnation int64
		want        bool
	}{{nil, 1, true}, {errors.New("sync failed"), 1, false}, {nil, 2, false}} {
		l, confirmed := stoppingLedger(), false
		synced := l.Serve("n1", func() { confirmed = true })
		if confirmed || !l.Stopping("n1") || l.Stopping("n2") {
			t.Fatalf("before the sync, confirmed: %v, n1 stopping: %v, n2 stopping: %v", confirmed, l.Stopping("n1"), l.Stopping("n2"))
		}
		l.Observe("n1", c.incarnation)
		if synced(c.result); confirmed != c.want {
			t.Errorf("result %v for incarnation %d: confirmed: %v", c.result, c.incarnation, confirmed)
		}
	}
}

func TestRequestIsRepeatedUntilItIsConfirmed(t *testing.T) {
	l := stoppingLedger()
	expect := func(when string, waited time.Duration, want bool) {
		t.Helper()
		if got := l.Request("n1", began+waited); got != want {
			t.Errorf("%s, a request is due: %v", when, got)
		}
	}
	expect("at first", 0, true)
	expect("within the interval", requestInterval-1, false)
	expect("after the interval", requestInterval, true)
	l.Expedite("n1")
	expect("after Expedite", requestInterval, true)
	l.Require(version+1, began+requestInterval)
	expect("after a new write", requestInterval, true)
	l.Confirm("n1", version+1, false)
	expect("after the confirmation", time.Hour, false)
	l.Observe("n1", 2)
	expect("after a restart of the peer", time.Hour, true)
}

func TestNodeWaitsWhileItIsBusyOrCanHandOverData(t *testing.T) {
	for status, want := range map[Status]bool{
		{}: true, {Remains: data, Futile: true}: true,
		{Remains: data}: false, {Busy: true}: false, {Busy: true, Futile: true}: false,
	} {
		if status.Done() != want {
			t.Errorf("%+v: Done returns %v", status, !want)
		}
	}
}

package opaque_test

import (
	"math/rand/v2"
	"net/http"
	"os"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/opaque"
	"eddy/internal/nodekit/disk"
)

// The table uses the real types, so it also fails if one of Eddy's packages moves and its path is not updated.
func TestTypesAreClassified(t *testing.T) {
	type class struct{ hidden, shareable, live bool }
	for typ, want := range map[reflect.Type]class{
		reflect.TypeFor[struct{ n int }]():         {},
		reflect.TypeFor[struct{ mu sync.Mutex }](): {shareable: true},
		reflect.TypeFor[func()]():                  {hidden: true},
		reflect.TypeFor[rand.Rand]():               {hidden: true},
		reflect.TypeFor[time.Time]():               {shareable: true},
		reflect.TypeFor[atomic.Int64]():            {shareable: true},
		reflect.TypeFor[disk.File]():               {shareable: true},
		reflect.TypeFor[http.Request]():            {hidden: true, shareable: true},
		reflect.TypeFor[zap.Logger]():              {hidden: true, shareable: true},
		reflect.TypeFor[actor.Ref[int]]():          {shareable: true, live: true},
		reflect.TypeFor[node.Request[int, int]]():  {shareable: true, live: true},
		reflect.TypeFor[actor.System]():            {hidden: true, shareable: true, live: true},
		reflect.TypeFor[node.Node]():               {hidden: true, shareable: true, live: true},
		reflect.TypeFor[os.File]():                 {hidden: true, shareable: true, live: true},
	} {
		if got := (class{opaque.Hidden(typ), opaque.Shareable(typ), opaque.Live(typ)}); got != want {
			t.Errorf("%v: got %+v, want %+v", typ, got, want)
		}
		if got := opaque.Hidden(reflect.PointerTo(typ)); got != want.hidden {
			t.Errorf("*%v: got hidden = %v, want %v", typ, got, want.hidden)
		}
	}
}

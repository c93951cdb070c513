package dashboard

import (
	"net/http"
	"slices"
	"strconv"
	"testing"
)

type player struct {
	http.Handler
	name   string
	closed chan<- string
}

func (p player) Close() { p.closed <- p.name }

// Pages with running nodes must not accumulate, and a page that is slow to open
// must not block the others.
func TestRunsThatAreNoLongerPlayedAreClosed(t *testing.T) {
	d := &dashboard{plays: make(chan []*openPlay, 1)}
	d.plays <- nil
	closed := make(chan string, playsMax+2)
	slow, opening, open := make(chan struct{}), make(chan struct{}), make(chan struct{})
	for _, name := range []string{"slow", "slower"} {
		go func() {
			_, _ = d.openPlay(name).opened(func() (Player, error) {
				opening <- struct{}{}
				<-slow
				return player{name: name, closed: closed}, nil
			})
			open <- struct{}{}
		}()
		<-opening
	}
	for i := range playsMax + 1 {
		name := strconv.Itoa(i)
		if _, err := d.openPlay(name).opened(func() (Player, error) { return player{name: name, closed: closed}, nil }); err != nil {
			t.Fatal(err)
		}
	}
	early := []string{<-closed, <-closed, <-closed}
	if slices.Sort(early); !slices.Equal(early, []string{"0", "1", "2"}) {
		t.Errorf("closed %v first", early)
	}
	close(slow)
	<-open
	<-open
	served{dashboard: d}.Close()
	rest := []string{<-closed, <-closed, <-closed, <-closed}
	if slices.Sort(rest); !slices.Equal(rest, []string{"3", "4", "slow", "slower"}) {
		t.Errorf("closed %v at the end", rest)
	}
}

func TestAddressesOfJepsensServerLeadToThePagesOfRuns(t *testing.T) {
	for name, want := range map[string]string{"echo/T": "/runs/echo/T/", "echo/T/node-logs/": "/runs/echo/T/", "echo/T.zip": "/runs/echo/T/files.zip", "echo": "/"} {
		if got := directory(name); got != want {
			t.Errorf("%s leads to %s, want %s", name, got, want)
		}
	}
}

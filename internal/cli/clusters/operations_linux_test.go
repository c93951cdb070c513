package clusters

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"github.com/nats-io/nats.go"

	"eddy/internal/test/testscale"
	"eddy/remote/client"
)

// site is the manual's cluster under the care of an operator. Each replacement is a new machine with its own address.
type site struct {
	*manualMachines
	service operated
	current [3]int // the number of the machine that has each node

	attempts int // number of writes that may have taken effect
	writes   []acknowledged
}

// These are the positions of a machine's processes.
const (
	serverProcess = iota
	nodeProcess
)

func (s *site) connect(number int) (*nats.Conn, error) {
	return nats.Connect(s.address(number), nats.Token("secret"), nats.NoReconnect())
}

// request sends a request to a machine's node through that machine's server.
func (s *site) request(number int, body string, reply any) error {
	conn, err := s.connect(number)
	if err != nil {
		return errors.Join(client.ErrNoNode, err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Second)
	defer cancel()
	return client.New(conn, "demo").Call(ctx, s.ids[number], json.RawMessage(body), reply)
}

func (s *site) writeTo(number int) {
	s.t.Helper()
	s.retry(func() error {
		w := acknowledged{number: 1 << s.attempts}
		err := s.request(number, w.fill(s.service.write), &w)
		rejection, _ := errors.AsType[*client.Error](err)
		switch {
		case err == nil:
			s.writes = append(s.writes, w)
		case errors.Is(err, client.ErrNoNode), rejection != nil && rejection.Code == maelstrom.TemporarilyUnavailable:
			return err
		default:
			time.Sleep(2 * time.Second) // There are only 63 numbers.
		}
		s.attempts++
		return err
	})
}

// verify waits for the manual's condition for moving on: each server is healthy, and each node has every write.
func (s *site) verify() {
	s.t.Helper()
	monitor := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for _, number := range s.current {
		s.retry(func() error {
			reply, err := monitor.Get(strings.Replace(s.health, "$ADDRESS", fmt.Sprint(s.subnet, number), 1))
			if err != nil {
				return err
			}
			defer reply.Body.Close()
			if text, _ := io.ReadAll(reply.Body); reply.StatusCode != http.StatusOK {
				return fmt.Errorf("the server of machine %d reports %s", number, text)
			}
			return nil
		})
		for _, w := range s.writes {
			s.retry(func() error {
				var reply json.RawMessage
				if err := s.request(number, w.fill(s.service.read), &reply); err != nil {
					return fmt.Errorf("read the write %d from machine %d: %w", w.number, number, err)
				}
				if !s.service.shows(string(reply), w) {
					return fmt.Errorf("machine %d is missing the write %d: %s", number, w.number, reply)
				}
				return nil
			})
		}
	}
}

func (s *site) signal(number int, signal syscall.Signal, processes ...int) {
	for _, i := range processes {
		if err := s.processes[number][i].Process.Signal(signal); err != nil {
			s.t.Fatal(err)
		}
	}
}

// awaitExit waits for a process to exit, and returns its status.
func (s *site) awaitExit(number, process int) int {
	command := s.processes[number][process]
	defer time.AfterFunc(2*time.Minute, func() { _ = command.Process.Kill() }).Stop()
	_ = command.Wait()
	return command.ProcessState.ExitCode()
}

// replace starts a new machine for a node, and waits until the node has established its claim to the ID.
func (s *site) replace(node int) {
	old, number := s.current[node], len(s.dirs)+1
	s.config = strings.Replace(s.config, fmt.Sprint(s.subnet, old, ":"), fmt.Sprint(s.subnet, number, ":"), 1)
	s.current[node], s.ids[number], s.dirs[number] = number, s.ids[old], s.t.TempDir()
	s.configure(s.current[:]...)
	s.start(number)
	s.verify()
	s.retry(func() error {
		conn, err := s.connect(number)
		if err != nil {
			return err
		}
		defer conn.Close()
		claims, err := conn.SubscribeSync("eddy.demo." + s.ids[number] + ".?")
		if err != nil {
			return err
		}
		m, err := claims.NextMsg(5 * time.Second)
		if err == nil && !bytes.Contains(m.Data, []byte(`"started":"-`)) {
			err = fmt.Errorf("the claim is not established: %s", m.Data)
		}
		return err
	})
}

// step takes a node's machine away, may replace it, and lets it return.
func (s *site) step(node int, fault string, replace bool) {
	old, survivor := s.current[node], s.current[(node+1)%3]
	s.t.Logf("%s machine %d with %s; replace it: %t", fault, old, s.ids[old], replace)
	s.writeTo(old)
	if replace && fault != "stop" {
		s.verify() // Only what has reached a second node survives.
	}
	switch fault {
	case "stop":
		before := len(s.log(old))
		if s.signal(old, syscall.SIGTERM, nodeProcess); s.awaitExit(old, nodeProcess) != 0 {
			s.t.Fatal("the stop has failed")
		}
		replace = replace && strings.Contains(s.log(old)[before:], "Nothing remains only on this node")
		s.signal(old, syscall.SIGTERM, serverProcess)
		s.awaitExit(old, serverProcess)
		s.kill(old)
	case "kill":
		s.kill(old)
	case "freeze":
		s.freeze(old)
	case "cut off": // The node keeps running, but its server is silent.
		s.signal(old, syscall.SIGSTOP, serverProcess)
	}
	s.writeTo(survivor)
	if replace {
		s.freeze(old) // Otherwise a node that is cut off could return through another server too early.
		s.replace(node)
		s.writeTo(s.current[node])
	}
	switch {
	case len(s.processes[old]) == 0:
		s.start(old)
	case replace && fault == "cut off":
		s.signal(old, syscall.SIGCONT, nodeProcess)
	default:
		s.signal(old, syscall.SIGCONT, serverProcess, nodeProcess)
	}
	s.writeTo(s.current[node])
	if replace {
		if s.awaitExit(old, nodeProcess) <= 0 || !yielded.MatchString(s.log(old)) {
			s.t.Fatal("the replaced node has not yielded")
		}
		s.kill(old)
		s.writeTo(s.current[node])
	}
	s.verify()
}

var yielded = regexp.MustCompile("has replaced this one|is already running")

// The seed selects the service and the steps. The timing is that of real processes, so the test only waits for results.
// It does not run in parallel with other tests: their simulations and dozens of clusters can delay each wake-up of this
// test's clients by seconds, so that requests time out although the nodes are healthy.
func TestDrawnOperationsLoseNothing(t *testing.T) {
	// Not parallel, because the load of other clusters would make its operations time out.
	testscale.CheckOnly(t)
	services := []string{
		"g-counter --strategy seq-kv", "kafka --data $ID", "lin-kv --data $ID", "g-counter --data $ID", "broadcast --data $ID",
		"kafka --strategy cas", "txn-rw-register --data $ID", "g-counter --strategy seq-kv --write behind --data $ID",
		"kafka --strategy raft --data $ID", "lock --data $ID",
	}
	bin := installPrograms(t)
	var all sync.WaitGroup
	defer all.Wait()
	slots := make(chan struct{}, 6) // The sequences mostly wait.
	for seed := range testscale.Sweep(2, 2, 2, 30) {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				random, flags := rand.New(rand.NewPCG(seed, 0)), services[seed%uint64(len(services))]
				row := slices.IndexFunc(operatedServices, func(o operated) bool { return o.service == strings.Fields(flags)[0] })
				s := &site{manualMachines: newManualMachines(t, bin), service: operatedServices[row], current: [3]int{1, 2, 3}}
				s.node = strings.NewReplacer("lin-kv", flags, " --data $ID", "").Replace(s.node)
				t.Log(s.node)
				for _, number := range s.current {
					s.start(number)
				}
				for _, number := range s.current {
					s.writeTo(number)
				}
				s.verify()
				for range testscale.Size(2, 2, 2, 4) {
					s.step(random.IntN(3), []string{"stop", "kill", "freeze", "cut off"}[random.IntN(4)], random.IntN(3) > 0)
				}
			})
		})
	}
}

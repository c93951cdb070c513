package main

import (
	"eddy/internal/perf/peers/savina/suite"
)

// programs holds the benchmarks. They have the same actors and messages as those in ../eddy, which describes them.
var programs = map[string]func(result ref){
	"counting":     counting,
	"throughput":   throughput,
	"creation":     creation,
	"fib":          fib,
	"skynet":       skynet,
	"chameneos":    chameneos,
	"big":          big,
	"dictionary":   dictionary,
	"buffer":       buffer,
	"philosophers": philosophers,
	"bank":         bank,
	"sieve":        sieve,
}

type (
	signal struct{}
	end    struct{ count int }
)

// run runs a program, and returns its result.
func run(name string) int {
	result := make(chan int, 1)
	programs[name](spawn(func(_ scope, m any) {
		if n, ok := m.(int); ok {
			result <- n
		}
	}))
	return <-result
}

func spawnSum(terms int, result ref) ref {
	sum := 0
	return spawn(func(c scope, m any) {
		if term, ok := m.(int); ok {
			sum += term
			terms--
			if terms == 0 {
				send(c, result, sum)
			}
		}
	})
}

func counting(result ref) {
	count := 0
	counter := spawn(func(c scope, m any) {
		switch m := m.(type) {
		case int:
			count += m
		case end:
			send(c, result, count)
		}
	})

	post(spawn(func(c scope, m any) {
		if _, ok := m.(signal); ok {
			for range suite.Increments {
				send(c, counter, 1)
			}
			send(c, counter, end{})
		}
	}), signal{})
}

func throughput(result ref) {
	sum := spawnSum(suite.ThroughputActors, result)
	workers := make([]ref, suite.ThroughputActors)
	for i := range workers {
		handled := 0
		workers[i] = spawn(func(c scope, m any) {
			if _, ok := m.(signal); ok {
				suite.Work(handled)
				handled++
				if handled == suite.ThroughputMessages {
					send(c, sum, handled)
				}
			}
		})
	}

	for range suite.ThroughputMessages {
		for _, worker := range workers {
			post(worker, signal{})
		}
	}
}

func creation(result ref) {
	sum := spawnSum(suite.CreatedActors, result)
	for i := range suite.CreatedActors {
		post(spawn(func(c scope, m any) {
			if _, ok := m.(signal); ok {
				suite.Work(i)
				send(c, sum, 1)
				stop(c)
			}
		}), signal{})
	}
}

func fib(result ref) { post(spawn(fibCall(result)), suite.FibIndex) }

func fibCall(parent ref) handler {
	var sum, pending int
	return func(c scope, m any) {
		n, ok := m.(int)
		switch {
		case !ok:
			return
		case pending > 0:
			sum += n
			pending--
		case n <= 2:
			sum = 1
		default:
			pending = 2
			send(c, spawnChild(c, fibCall(self(c))), n-1)
			send(c, spawnChild(c, fibCall(self(c))), n-2)
		}

		if pending == 0 {
			send(c, parent, sum)
			stop(c)
		}
	}
}

func skynet(result ref) { post(spawn(subtree(result, 0)), suite.SkynetLeaves) }

func subtree(parent ref, firstLeaf int) handler {
	var sum, pending int
	return func(c scope, m any) {
		n, ok := m.(int)
		switch {
		case !ok:
			return
		case pending > 0:
			sum += n
			pending--
		case n == 1:
			sum = firstLeaf
		default:
			pending = suite.SkynetFanOut
			leaves := n / suite.SkynetFanOut
			for i := range suite.SkynetFanOut {
				send(c, spawnChild(c, subtree(self(c), firstLeaf+i*leaves)), leaves)
			}
		}

		if pending == 0 {
			send(c, parent, sum)
		}
	}
}

func chameneos(result ref) {
	type visitor struct {
		ref    ref
		colour int
	}
	type changed struct{ colour int }

	sum := spawnSum(suite.Chameneos, result)
	meetingsLeft := suite.Meetings
	var waiting ref
	mall := spawn(func(c scope, m any) {
		v, ok := m.(visitor)
		switch {
		case !ok:
		case meetingsLeft == 0:
			send(c, v.ref, end{})
		case waiting == nil:
			waiting = v.ref
		default:
			meetingsLeft--
			send(c, waiting, m)
			waiting = nil
		}
	})

	for i := range suite.Chameneos {
		colour := i % 3
		meetings := 0
		post(spawn(func(c scope, m any) {
			switch m := m.(type) {
			case signal:
				send(c, mall, visitor{self(c), colour})
			case visitor:
				meetings++
				colour = suite.Complement(colour, m.colour)
				send(c, m.ref, changed{colour})
				send(c, mall, visitor{self(c), colour})
			case changed:
				meetings++
				colour = m.colour
				send(c, mall, visitor{self(c), colour})
			case end:
				send(c, sum, meetings)
			}
		}), signal{})
	}
}

func big(result ref) {
	type ping struct{ sender int }

	sum := spawnSum(suite.BigActors, result)
	all := make([]ref, suite.BigActors)
	for i := range all {
		random := suite.Rand(i)
		sent := 0
		all[i] = spawn(func(c scope, m any) {
			switch m := m.(type) {
			case ping:
				send(c, all[m.sender], signal{})
			case signal:
				if sent == suite.Pings {
					send(c, sum, sent)
					return
				}
				sent++
				send(c, all[random.IntN(len(all))], ping{i})
			}
		})
	}

	for _, pinger := range all {
		post(pinger, signal{})
	}
}

func dictionary(result ref) {
	type access struct {
		client ref
		key    int
		write  bool
	}

	sum := spawnSum(suite.DictionaryClients, result)
	values := map[int]int{}
	owner := spawn(func(c scope, m any) {
		if m, ok := m.(access); ok {
			if m.write {
				values[m.key] = m.key
			}
			send(c, m.client, values[m.key])
		}
	})

	for i := range suite.DictionaryClients {
		random := suite.Rand(i)
		sent := 0
		post(spawn(func(c scope, m any) {
			if _, ok := m.(int); !ok {
				return
			}
			if sent == suite.DictionaryRequests {
				send(c, sum, sent)
				return
			}
			sent++
			key, write := suite.Access(random)
			send(c, owner, access{self(c), key, write})
		}), 0)
	}
}

func buffer(result ref) {
	type produced struct {
		by   ref
		item int
	}
	type consumed produced

	var idle, paused []ref
	var items []int
	total := 0
	manager := spawn(func(c scope, m any) {
		switch m := m.(type) {
		case produced:
			items = append(items, m.item)
			paused = append(paused, m.by)
		case consumed:
			idle = append(idle, m.by)
			total += m.item
			if m.item > 0 && total == suite.Producers*suite.Items {
				send(c, result, total)
			}
		}

		for len(idle) > 0 && len(items) > 0 {
			send(c, idle[0], items[0])
			idle = idle[1:]
			items = items[1:]
		}
		for len(paused) > 0 && len(items) < suite.BufferSize-suite.Producers {
			send(c, paused[0], signal{})
			paused = paused[1:]
		}
	})

	for i := range suite.Consumers {
		post(spawn(func(c scope, m any) {
			if item, ok := m.(int); ok {
				suite.Work(i)
				send(c, manager, consumed{self(c), item})
			}
		}), 0)
	}

	for i := range suite.Producers {
		count := 0
		post(spawn(func(c scope, m any) {
			if _, ok := m.(signal); ok && count < suite.Items {
				count++
				suite.Work(i)
				send(c, manager, produced{self(c), 1})
			}
		}), signal{})
	}
}

func philosophers(result ref) {
	type request struct {
		philosopher ref
		seat        int
	}
	type release struct{ seat int }

	sum := spawnSum(suite.Philosophers, result)
	var taken [suite.Philosophers]bool
	waiter := spawn(func(c scope, m any) {
		switch m := m.(type) {
		case release:
			taken[m.seat] = false
			taken[(m.seat+1)%len(taken)] = false
		case request:
			left := m.seat
			right := (m.seat + 1) % len(taken)
			granted := !taken[left] && !taken[right]
			if granted {
				taken[left] = true
				taken[right] = true
			}
			send(c, m.philosopher, granted)
		}
	})

	for seat := range suite.Philosophers {
		meals := 0
		post(spawn(func(c scope, m any) {
			granted, ok := m.(bool)
			if !ok {
				return
			}
			if granted {
				meals++
				send(c, waiter, release{seat})
			}
			if meals == suite.Meals {
				send(c, sum, meals)
				return
			}
			send(c, waiter, request{self(c), seat})
		}), false)
	}
}

type (
	debit struct {
		other  ref
		amount int
	}
	credit  debit
	confirm struct{}
)

func bank(result ref) {
	completed := spawnSum(suite.Transfers, result)
	accounts := make([]ref, suite.Accounts)
	for i := range accounts {
		accounts[i] = spawn(account(completed))
	}

	post(spawn(func(c scope, m any) {
		if _, ok := m.(signal); ok {
			random := suite.Rand(1)
			for range suite.Transfers {
				from, to, amount := suite.Transfer(random)
				send(c, accounts[from], debit{accounts[to], amount})
			}
		}
	}), signal{})
}

func account(completed ref) handler {
	balance := 0
	waiting := false
	var deferred []any
	return func(c scope, m any) {
		switch m.(type) {
		case confirm:
			waiting = false
			send(c, completed, 1)
		case debit, credit:
			deferred = append(deferred, m)
		}

		for !waiting && len(deferred) > 0 {
			switch next := deferred[0].(type) {
			case debit:
				balance -= next.amount
				waiting = true
				send(c, next.other, credit{self(c), next.amount})
			case credit:
				balance += next.amount
				send(c, next.other, confirm{})
			}
			deferred = deferred[1:]
		}
	}
}

func sieve(result ref) {
	first := spawn(filter(result))
	post(spawn(func(c scope, m any) {
		if _, ok := m.(signal); ok {
			for n := 3; n < suite.SieveLimit; n += 2 {
				send(c, first, n)
			}
			send(c, first, end{1})
		}
	}), signal{})
}

func filter(result ref) handler {
	var primes []int
	var next ref
	return func(c scope, message any) {
		switch m := message.(type) {
		case int:
			switch {
			case suite.Divisible(m, primes):
			case len(primes) < suite.PrimesPerFilter:
				primes = append(primes, m)
			default:
				if next == nil {
					next = spawnChild(c, filter(result))
				}
				send(c, next, message)
			}
		case end:
			if next == nil {
				send(c, result, m.count+len(primes))
				return
			}
			send(c, next, end{m.count + len(primes)})
		}
	}
}

package exchange

// CrashLink makes the link actor of a peer panic, and returns how often it is known to have restarted. It is for tests.
func (p *Peers) CrashLink(index int) (restarts int) {
	p.links.Send(index, nil)
	return p.all[index].gen.restarts
}

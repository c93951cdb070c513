package node

// routeTable holds a node's routes. It belongs to the ingress, which takes over the service's routes when the service
// has returned. It takes over a later one when a message has no route, so that other messages need no channel.
type routeTable struct {
	declared declaredRoutes
	byType   map[string]*route
	inOrder  []*route // in the order in which they were declared
}

func newRouteTable(declared declaredRoutes) routeTable {
	return routeTable{declared: declared, byType: make(map[string]*route)}
}

// find returns the route for a type of message, or nil.
func (t *routeTable) find(typ string) *route {
	if r := t.byType[typ]; r != nil {
		return r
	}

	t.update()
	return t.byType[typ]
}

// update takes over the routes that have been declared since the last call.
func (t *routeTable) update() {
	for _, r := range t.declared.take() {
		r.index = len(t.inOrder)
		t.inOrder = append(t.inOrder, r)
		t.byType[r.typ] = r
	}
}

// declaredRoutes passes routes from the service, or from any actor, to the [routeTable]. The channel holds the list
// while nobody uses it, and none of the program's code runs in between.
type declaredRoutes chan *routeList

type routeList struct {
	types   map[string]bool // the types of all routes so far
	pending []*route        // the routes that the table has not taken yet
}

func newDeclaredRoutes() declaredRoutes {
	d := make(declaredRoutes, 1)
	d <- &routeList{types: make(map[string]bool)}
	return d
}

// add hands over a route. It panics if the type already has one.
func (d declaredRoutes) add(r *route) {
	list := <-d
	defer func() { d <- list }()

	if list.types[r.typ] {
		panic("node: route " + r.typ + ": this type already has a route")
	}
	list.types[r.typ] = true
	list.pending = append(list.pending, r)
}

// has reports whether a route has been declared for a type.
func (d declaredRoutes) has(typ string) bool {
	list := <-d
	defer func() { d <- list }()

	return list.types[typ]
}

// take removes and returns the pending routes.
func (d declaredRoutes) take() []*route {
	list := <-d
	defer func() { d <- list }()

	pending := list.pending
	list.pending = nil
	return pending
}

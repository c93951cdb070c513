package alias

import "eddy/actor"

func sharedByShards(sys *actor.System) {
	seen := map[int]bool{}
	actor.SpawnShards(sys, "a", func(ctx) actor.Actor[any] { return &receiver{seen} }) // want `field seen of the new actor .* shared with another actor`
}

func (s *sender) sendsToOwner(c ctx, group actor.Group[any]) {
	group.Owner("a").Send(sortIt{s.log}) // want `sender.log, which the sender keeps`
}

func ownedByEachShard(sys *actor.System) {
	settings := []int{1}
	actor.SpawnShards(sys, "a", func(ctx) actor.Actor[any] { return &receiver{map[int]bool{settings[0]: true}} })
}

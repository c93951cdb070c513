package wasi

// dispatch finds jumps that can be replaced by direct branches. The Go compiler emits each function as a single
// loop that starts with a jump table of its basic blocks:
//
//	loop
//	  block block block
//	    local.get $next
//	    br_table 0 1 2
//	  end                   ;; basic block 0 starts here
//	  end                   ;; basic block 1
//	  end                   ;; basic block 2
//
// Every jump sets $next and branches to the loop: i32.const 2, local.set $next, br $loop. A forward jump is
// equivalent to a branch to the end instruction that precedes its basic block, which avoids going through the
// table.
type dispatch struct {
	state  dispatchState
	loop   int      // index of the loop in the stack of open blocks
	blocks int      // number of blocks before the table
	next   uint64   // the local variable that selects the basic block
	table  []uint64 // the table's labels, indexed by the value of next
	intact int      // number of blocks that have remained open since the table
	target int32    // operand of the last i32.const
}

// dispatchState records which instructions were seen most recently.
type dispatchState int

const (
	outside    dispatchState = iota // not inside a loop that has a table
	afterLoop                       // after the loop instruction and any block instructions
	afterGet                        // after the local.get that precedes the table
	inside                          // after the table
	afterConst                      // after i32.const
	afterSet                        // after i32.const and local.set $next
)

// direct examines the next instruction of a function. If the instruction is a forward jump, direct returns the
// label of an equivalent br. The reader r must be positioned just after the opcode.
func (d *dispatch) direct(r reader, op byte, open []bool) (label uint64, forward bool) {
	was := d.state
	d.state = min(was, inside)

	switch {
	case op == opLoop && r.byte() == blockEmpty:
		*d = dispatch{state: afterLoop, loop: len(open)}
	case was == afterLoop && op == opBlock && r.byte() == blockEmpty:
		d.blocks++
	case was == afterLoop && op == opLocalGet:
		d.state = afterGet
		d.next = r.uleb()
	case was == afterGet && op == opBranchTable:
		d.state = inside
		d.intact = len(open)
		for range min(r.uleb(), uint64(len(r.data))) + 1 {
			d.table = append(d.table, r.uleb())
		}
	case was < inside:
		d.state = outside
	case op == opEnd:
		d.intact = min(d.intact, len(open)-1)
		if d.intact <= d.loop {
			d.state = outside
		}
	case op == opI32Const:
		d.state = afterConst
		d.target = r.sleb()
	case was == afterConst && op == opLocalSet && r.uleb() == d.next:
		d.state = afterSet
	case was == afterSet && op == opBranch && r.uleb() == uint64(len(open)-1-d.loop):
		entry := d.table[min(int(uint32(d.target)), len(d.table)-1)]
		if block := d.loop + d.blocks - int(entry); block > d.loop && block < d.intact {
			return uint64(len(open) - 1 - block), true
		}
	}
	return 0, false
}

package memory

// nodeIDs names the list that Node.IDs returns. It is like a package-level variable that nobody may write.
const nodeIDs = Path(string(global) + "node.Node.IDs")

// checkIDs reports a write to a node's list of IDs, and returns the other cells. If the cells are only partly in the
// list, the way to the write may be one on which the list has been copied.
func (f *function) checkIDs(cells value, at Access) (others value) {
	for _, cell := range cells {
		if cell.To.root() != nodeIDs {
			others = append(others, cell)
		}
	}

	if len(others) == 0 && len(cells) > 0 && f.final {
		f.report("alias", at, "the result of Node.IDs is modified, although the node and all its actors use it",
			"modify slices.Clone(n.IDs())")
	}
	return others
}

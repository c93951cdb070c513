package crashmodel

// CopyFrom replaces the files of d with durable copies of the files of from. Like a snapshot of a file system, the
// copies include the writes that are not synced yet.
func (d *Disk) CopyFrom(from *Disk) {
	for _, name := range d.root.Names() {
		d.root.Remove(name)
	}
	copies := map[*File]*File{from.root: d.root}
	for _, f := range from.All() {
		if copies[f] == nil { // Otherwise this is a hard link.
			copies[f] = d.copyFile(f)
		}
		copies[f.parent].Link(f.name, copies[f])
	}
	d.Sync()
}

// copyFile returns a copy of f without a name. The copy of a directory is empty.
func (d *Disk) copyFile(f *File) *File {
	c := d.NewFile(f.Mode)
	c.Modified = f.Modified
	for i, s := range f.sectors {
		*c.modify(i) = *orZeros(s)
	}
	c.size = f.size
	return c
}

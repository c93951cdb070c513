// Package crashmodel decides what a simulated disk holds after a power cut. A [Disk] is a file system in memory that
// knows which of its changes are durable. WebAssembly programs and the journals of actors store their files on a Disk.
// Native programs use real files, and the simulator mirrors their changes to a Disk.
//
// # The strict model
//
// [Strict] allows every outcome that fsync(2) does not rule out and that Pillai et al. observed on a Linux file system
// ("All File Systems Are Not Created Equal", OSDI 2014), except that a file never shows bytes of another file.
//
//   - A sync of a file makes its contents and its length durable, but not its name. A sync of a range, as by msync or
//     O_SYNC, makes the length and the sectors of that range durable.
//   - A sector of 512 bytes is written atomically. Each sector that has changed since the last sync has either its old
//     or its new contents, independently of the others.
//   - A file that has grown may be cut at any byte of the new data. Its length may also reach the disk before its data,
//     which then reads as zeros. A truncation is atomic, and may be undone.
//   - Creating, linking, renaming and removing a name may be undone until the directory is synced. For a rename, either
//     directory will do. Each of these changes is atomic, and survives or not independently of other changes and of the
//     file's data. The exceptions keep the tree consistent: changes of the same name survive in order, a directory is
//     emptied before it is removed, and it exists before anything is moved into it.
//   - A failed sync abandons the data that it should have written. Later syncs succeed without writing it. Reads return
//     the data until it is evicted from the cache or the power fails.
//   - A full disk may accept the first sectors of a write before it fails; see [Accepted].
//
// # The ext4 model
//
// [Ext4] adds what ext4 guarantees with its default options, data=ordered and auto_da_alloc:
//
//   - Changes of names survive in the order in which they were made.
//   - A sync makes the names of its file or the entries of its directory durable, and with them all earlier changes of
//     names. If the file has a new length or a new block, the sync makes all names durable. Otherwise it leaves later
//     changes of other names as they are.
//   - A file that has grown is cut only at the end of a write or of a block of 4096 bytes, so an append within one
//     block survives whole or not at all.
//   - Appended data reaches the disk before the length does, so a tail holds no zeros unless a sync has failed.
//   - If a rename that replaces a file survives, so does the data of the renamed file.
//
// In both models, time alone makes nothing durable. A disk belongs to one goroutine.
package crashmodel

package disk

import (
	"errors"
	"os"
	"slices"
	"syscall"
)

// These error codes of Windows have no name in package syscall.
const (
	errorInvalidFunction   syscall.Errno = 1
	errorSharingViolation  syscall.Errno = 32
	errorHandleDiskFull    syscall.Errno = 39
	errorNotSupported      syscall.Errno = 50
	errorInvalidParameter  syscall.Errno = 87
	errorDiskFull          syscall.Errno = 112
	errorDiskQuotaExceeded syscall.Errno = 1295
)

func isAny(err error, codes ...syscall.Errno) bool {
	return slices.ContainsFunc(codes, func(code syscall.Errno) bool { return errors.Is(err, code) })
}

// lockFile opens a file for writing, and shares it only with readers. It returns ErrLocked if there is another writer.
func lockFile(path string) (*os.File, error) {
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return nil, &os.PathError{Op: "lock", Path: path, Err: err}
	}
	handle, err := syscall.CreateFile(name, syscall.GENERIC_WRITE, syscall.FILE_SHARE_READ, nil,
		syscall.OPEN_ALWAYS, syscall.FILE_ATTRIBUTE_NORMAL, 0)
	switch {
	case errors.Is(err, errorSharingViolation):
		return nil, ErrLocked
	case err != nil:
		return nil, &os.PathError{Op: "lock", Path: path, Err: err}
	}
	return os.NewFile(uintptr(handle), path), nil
}

// syncDir makes the names in a directory durable, where that is possible. Some file systems cannot flush a directory.
// A flush also requires write access, which users do not have to the root of the system drive, although they may create
// a directory there.
func syncDir(dir string) error {
	d, err := os.OpenFile(dir, os.O_WRONLY|syscall.FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err == nil {
		err = errors.Join(d.Sync(), d.Close())
	}
	if isAny(err, syscall.ERROR_ACCESS_DENIED, errorInvalidFunction, errorNotSupported, errorInvalidParameter) {
		return nil
	}
	return err
}

// full also accepts ENOSPC and EDQUOT, which Windows never returns, but a simulated disk does.
func full(err error) bool {
	return isAny(err, errorDiskFull, errorHandleDiskFull, errorDiskQuotaExceeded, syscall.ENOSPC, syscall.EDQUOT)
}

// inUse reports whether a rename may have failed because another program, such as a virus scanner, has a file open.
func inUse(err error) bool { return isAny(err, errorSharingViolation, syscall.ERROR_ACCESS_DENIED) }

// This file implements open files. All exported names that need our type File must be in files
// named file.go. The rewriter ignores these names if the code has to keep the real os.File.

package os

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"

	"scrutineer/console"
	"scrutineer/disk"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

type File struct {
	name     string
	inode    *disk.Inode // The console has no inode.
	flags    int
	offset   int64 // For a folder, the offset counts the names that have been listed.
	isClosed bool
}

var Stdin, Stdout, Stderr *File

func init() {
	reset := func() {
		Stdin, Stdout = &File{name: "/dev/stdin"}, &File{name: "/dev/stdout", flags: os.O_WRONLY}
		Stderr = &File{name: "/dev/stderr", flags: os.O_WRONLY}
	}
	reset()
	program.AtStart(reset)
}

// Real wraps a file that the code passes to a package that is not rewritten.
func Real(f *File) *os.File {
	if f == nil {
		return nil
	} else if f.inode != nil {
		sched.Refuse("a package that runs as it is cannot take " + f.name + ", which is in memory; " +
			"name the package with //scrutineer:rewrite")
	} else if f.name == "/dev/stdout" {
		return os.Stdout
	}
	return os.Stderr
}

func refuse(name string) {
	sched.Refuse(name + " is not supported; put another function in its place with sim.Replace")
}

func NewFile(uintptr, string) *File                     { refuse("os.NewFile"); return nil }
func Pipe() (_, _ *File, _ error)                       { refuse("os.Pipe"); return }
func (*File) Chdir() error                              { refuse("os.File.Chdir"); return nil }
func (*File) SyscallConn() (_ syscall.RawConn, _ error) { refuse("os.File.SyscallConn"); return }

func Open(name string) (*File, error) { return OpenFile(name, os.O_RDONLY, 0) }

func Create(name string) (*File, error) {
	return OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0)
}

func CreateTemp(folder, pattern string) (*File, error) {
	name, err := freeName("createtemp", folder, pattern)
	if err != nil {
		return nil, err
	}
	return Create(name)
}

func OpenFile(name string, flags int, _ fs.FileMode) (*File, error) {
	if name == os.DevNull || name == "/dev/stdout" || name == "/dev/stderr" {
		return &File{name: name, flags: flags}, nil
	}
	at, err := disk.Find(name)
	creates := flags&os.O_CREATE != 0
	if !creates && at.Inode == nil {
		refuseSystemFile(name)
	}
	switch {
	case err == syscall.ENOENT && creates && name != "":
		disk.MissFolder(name)
	case err != nil:
	case at.Inode == nil && !creates:
		err = syscall.ENOENT
	case at.Inode == nil:
		at.Inode, err = create(name, at)
	case creates && flags&os.O_EXCL != 0:
		err = syscall.EEXIST
	case at.IsFolder() && (creates || flags&syscall.O_ACCMODE != os.O_RDONLY):
		err = syscall.EISDIR
	case flags&os.O_TRUNC != 0:
		err = truncate(name, at.Inode, 0)
	}
	if err != nil {
		return nil, failure("open", name, err)
	}
	return &File{name: name, inode: at.Inode, flags: flags}, nil
}

func create(name string, at disk.Place) (*disk.Inode, error) {
	n := &disk.Inode{IsLog: state.IsFileLeftOut(at.Name)}
	if !n.IsLog {
		if err := disk.Fails("create", name, syscall.ENOSPC); err != nil {
			return nil, err
		}
	}
	at.Put(n)
	disk.Changed("creates", name)
	return n, nil
}

// sizeMax is small, because each state and each crash point contains all files.
const sizeMax = 1 << 20

func resized(name, data string, size int64) string {
	if size > sizeMax {
		sched.Refuse(name + " would have more than 1 MiB; give the code a smaller size, or put " +
			"another store in its place with sim.Replace")
	} else if size <= int64(len(data)) {
		return data[:size]
	}
	return data + strings.Repeat("\x00", int(size)-len(data))
}

func truncate(name string, n *disk.Inode, size int64) error {
	if n.IsFolder() {
		return syscall.EISDIR
	} else if size < 0 {
		return syscall.EINVAL
	} else if size != int64(len(n.Data)) && !n.IsLog {
		if err := disk.Fails("truncate", name, syscall.EIO); err != nil {
			return err
		}
		n.Data = resized(name, n.Data, size)
		disk.Changed("truncates", name)
	}
	return nil
}

const anyAccess = -1

// check fails if the file is closed, or is open only for the `wrong` access.
func (f *File) check(operation string, wrong int) error {
	if f == nil {
		return os.ErrInvalid
	} else if f.isClosed {
		return failure(operation, f.name, os.ErrClosed)
	} else if f.flags&syscall.O_ACCMODE == wrong {
		return failure(operation, f.name, syscall.EBADF)
	}
	return nil
}

func (f *File) content() *disk.Inode {
	if f.inode == nil {
		return &disk.Inode{}
	}
	return f.inode
}

func (f *File) Name() string { return f.name }

func (f *File) Close() error {
	err := f.check("close", anyAccess)
	if err == nil {
		f.isClosed = true
	}
	return err
}

func (f *File) Read(into []byte) (int, error) {
	if err := f.check("read", anyAccess); err != nil {
		return 0, err
	}
	count, err := f.ReadAt(into, f.offset)
	if f.offset += int64(count); count > 0 {
		err = nil
	}
	return count, err
}

func (f *File) ReadAt(into []byte, offset int64) (int, error) {
	if len(into) == 0 {
		return 0, nil
	} else if err := f.check("read", os.O_WRONLY); err != nil {
		return 0, err
	}
	n := f.content()
	if sched.Touch(); f.name == "/dev/stdin" {
		sched.Refuse("os.Stdin is not supported: let the adapter make the node without its console")
	} else if n.IsLog {
		sched.Refuse(f.name + " is read, but what a logger writes, or a file that is left out, is " +
			"not on the disk; replace this function with sim.Replace")
	} else if n.IsFolder() {
		return 0, failure("read", f.name, syscall.EISDIR)
	}
	return strings.NewReader(n.Data).ReadAt(into, offset)
}

func (f *File) Write(data []byte) (int, error) { return f.WriteString(string(data)) }

func (f *File) WriteString(text string) (int, error) {
	if err := f.check("write", os.O_RDONLY); err != nil {
		return 0, err
	}
	if f.flags&os.O_APPEND != 0 {
		f.offset = int64(len(f.content().Data))
	}
	if isStored, err := f.store(text, f.offset); err != nil {
		return 0, err
	} else if isStored {
		f.offset += int64(len(text))
	}
	return len(text), nil
}

func (f *File) WriteAt(data []byte, offset int64) (int, error) {
	if f != nil && f.flags&os.O_APPEND != 0 {
		return 0, errors.New("os: invalid use of WriteAt on file opened with O_APPEND")
	} else if len(data) == 0 {
		return 0, nil
	} else if err := f.check("write", os.O_RDONLY); err != nil {
		return 0, err
	} else if offset < 0 {
		return 0, failure("writeat", f.name, errors.New("negative offset"))
	} else if _, err := f.store(string(data), offset); err != nil {
		return 0, err
	}
	return len(data), nil
}

// store writes into the file. It stores nothing for the console or for a log.
func (f *File) store(text string, offset int64) (isStored bool, _ error) {
	n, end := f.inode, offset+int64(len(text))
	if n != nil && program.IsLogging() {
		n.IsLog = true
	}
	if n == nil || n.IsLog {
		if console.IsVerbose() && f.name != os.DevNull {
			_, _ = Real(&File{name: f.name}).WriteString(text) // A lost line of a log does no harm.
		}
		return false, nil
	}
	if sched.Touch(); text == "" {
		return true, nil
	} else if err := disk.Fails("write", f.name, syscall.ENOSPC); err != nil {
		return false, failure("write", f.name, err)
	} else if end > int64(len(n.Data)) {
		n.Data = resized(f.name, n.Data, end)
	}
	if n.Data = n.Data[:offset] + text + n.Data[end:]; f.flags&syscall.O_DSYNC != 0 {
		n.Sync()
	}
	disk.Changed("writes", f.name)
	return true, nil
}

func (f *File) Seek(offset int64, whence int) (int64, error) {
	if err := f.check("seek", anyAccess); err != nil {
		return 0, err
	}
	if whence == io.SeekCurrent {
		offset += f.offset
	} else if whence == io.SeekEnd {
		offset += int64(len(f.content().Data))
	}
	if offset < 0 {
		return 0, failure("seek", f.name, syscall.EINVAL)
	}
	f.offset = offset
	return offset, nil
}

func (f *File) Sync() error {
	err := f.check("sync", anyAccess)
	if err != nil || f.inode == nil || f.inode.IsLog {
		return err
	} else if err = disk.Fails("sync", f.name, syscall.EIO); err == nil && disk.LosesPower {
		f.inode.Sync()
		disk.Changed("syncs", f.name)
	}
	return failure("sync", f.name, err)
}

func (f *File) Truncate(size int64) error {
	if err := f.check("truncate", anyAccess); err != nil {
		return err
	} else if f.inode == nil || f.flags&syscall.O_ACCMODE == os.O_RDONLY {
		return failure("truncate", f.name, syscall.EINVAL)
	}
	return failure("truncate", f.name, truncate(f.name, f.inode, size))
}

func (f *File) Stat() (fs.FileInfo, error) {
	if err := f.check("stat", anyAccess); err != nil {
		return nil, err
	}
	return describe(f.name, f.content()), nil
}

func list[T any](f *File, count int, as func(fs.FileInfo) T) ([]T, error) {
	all := []T{}
	if err := f.check("readdirent", anyAccess); err != nil {
		return all, err
	} else if !f.inode.IsFolder() {
		return all, failure("readdirent", f.name, syscall.ENOTDIR)
	}
	names := f.inode.Names()
	for ; f.offset < int64(len(names)) && (count <= 0 || len(all) < count); f.offset++ {
		all = append(all, as(describe(names[f.offset], f.inode.Entries[names[f.offset]])))
	}
	if count > 0 && len(all) == 0 {
		return all, io.EOF
	}
	return all, nil
}

func (f *File) ReadDir(count int) ([]fs.DirEntry, error) {
	return list(f, count, fs.FileInfoToDirEntry)
}

func (f *File) Readdirnames(count int) ([]string, error) { return list(f, count, fs.FileInfo.Name) }

func (f *File) Readdir(count int) ([]fs.FileInfo, error) {
	return list(f, count, func(i fs.FileInfo) fs.FileInfo { return i })
}

func (f *File) ReadFrom(r io.Reader) (int64, error) { return io.Copy(struct{ io.Writer }{f}, r) }
func (f *File) WriteTo(w io.Writer) (int64, error)  { return io.Copy(w, struct{ io.Reader }{f}) }
func (f *File) Chmod(fs.FileMode) error             { return f.check("chmod", anyAccess) }
func (f *File) Chown(_, _ int) error                { return f.check("chown", anyAccess) }
func (*File) SetDeadline(time.Time) error           { return os.ErrNoDeadline }
func (*File) SetReadDeadline(time.Time) error       { return os.ErrNoDeadline }
func (*File) SetWriteDeadline(time.Time) error      { return os.ErrNoDeadline }

// Fd returns a number that no real file has, so that no code mistakes the file for a terminal.
func (*File) Fd() uintptr { return 1000 }

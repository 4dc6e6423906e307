//go:build scrutineer

// This patch fits versions 1 and 2 of raft-boltdb. Bolt itself maps its file, so it never runs.

package raftboltdb

import (
	"errors"
	"reflect"

	"github.com/hashicorp/raft"

	"scrutineer/clients/raft/boltfile"
)

// An edit gives BoltStore a field of this type.
type simulatedFile = boltfile.File

var openedFiles []*simulatedFile

func New(options Options) (*BoltStore, error) {
	file, err := boltfile.Open(boltfile.Options{Path: options.Path, NoSync: options.NoSync,
		ReadOnly: options.readOnly()}, openedFiles)
	if err != nil {
		return nil, err
	}
	openedFiles = append(openedFiles, file)
	return &BoltStore{path: options.Path, file: file}, nil
}

func (b *BoltStore) Close() error {
	b.file.Close()
	return nil
}

func (b *BoltStore) Sync() error { return b.file.Sync() }

func (b *BoltStore) FirstIndex() (uint64, error) {
	content, err := b.file.Read()
	if len(content.Log) == 0 {
		return 0, err
	}
	return content.Log[0].Index, nil
}

func (b *BoltStore) LastIndex() (uint64, error) {
	content, err := b.file.Read()
	return content.LastIndex(), err
}

func (b *BoltStore) GetLog(index uint64, into *raft.Log) error {
	content, err := b.file.Read()
	if err != nil {
		return err
	}
	e, isFound := content.Find(index)
	if !isFound {
		return raft.ErrLogNotFound
	}
	*into = raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogType(e.Type), Data: bytesOf(e.Data)}
	if e.Extensions != "" {
		*extensionsOf(into) = bytesOf(e.Extensions)
	}
	return nil
}

func bytesOf(text string) []byte { return append([]byte(nil), text...) }

// extensionsOf also compiles with a version of raft whose entries lack that field.
func extensionsOf(entry *raft.Log) *[]byte {
	if field := reflect.ValueOf(entry).Elem().FieldByName("Extensions"); field.IsValid() {
		return field.Addr().Interface().(*[]byte)
	}
	return new([]byte)
}

func (b *BoltStore) StoreLogs(entries []*raft.Log) error {
	return b.file.Update(func(content *boltfile.Content) error {
		for _, e := range entries {
			content.Put(boltfile.Entry{Index: e.Index, Term: e.Term, Type: uint8(e.Type),
				Data: string(e.Data), Extensions: string(*extensionsOf(e))})
		}
		return nil
	})
}

func (b *BoltStore) DeleteRange(first, last uint64) error {
	return b.file.Update(func(content *boltfile.Content) error {
		content.Delete(first, last)
		return nil
	})
}

func (b *BoltStore) Set(key, value []byte) error {
	return b.file.Update(func(content *boltfile.Content) error {
		if len(key) == 0 {
			return errors.New("key required")
		}
		content.Keys[string(key)] = string(value)
		return nil
	})
}

func (b *BoltStore) Get(key []byte) ([]byte, error) {
	content, err := b.file.Read()
	if err != nil {
		return nil, err
	}
	value, isFound := content.Keys[string(key)]
	if !isFound {
		return nil, ErrKeyNotFound
	}
	return bytesOf(value), nil
}

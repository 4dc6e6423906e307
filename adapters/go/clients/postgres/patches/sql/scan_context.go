//go:build scrutineer

// From Go 1.27 on, database/sql has an internal package, which its copy may not import. That
// package only wraps a value in a struct of one field.

package sql

import (
	"database/sql/driver"
	"unsafe"
)

func simScanContext(value any) driver.ScanContext {
	return *(*driver.ScanContext)(unsafe.Pointer(&value))
}

func simScanValue(wrapped driver.ScanContext) any { return *(*any)(unsafe.Pointer(&wrapped)) }

// Code generated for a test. DO NOT EDIT.

package node

func generatedError() error { return nil }

// Package elector compares the Go drivers of PostgreSQL under Scrutineer with the real ones.
package elector

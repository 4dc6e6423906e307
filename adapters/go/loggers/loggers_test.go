package loggers

import "testing"

func TestADependencyIsALoggerOnlyByItsWholePath(t *testing.T) {
	for importPath, want := range map[string]bool{
		"github.com/uber-go/tally/v4":       true,
		"a.test/app/vendor/go.uber.org/zap": true,
		"a.test/tally":                      false,
		"a.test/raft/log":                   false,
		"a.test/metrics":                    false,
		"go.uber.org/zapper":                false,
	} {
		if Has(importPath, false) != want {
			t.Errorf("%s: want %v", importPath, want)
		}
	}
}

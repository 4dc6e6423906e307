// Package loggers identifies the packages for logging and metrics. Their data stays out of a node's
// state, because it grows without end and decides nothing in an election.
package loggers

import (
	"regexp"
	"strings"
)

// libraries lists whole import paths, each of which includes the packages below it. The last
// element of a path would not be enough, since a dependency named tally may well hold the votes.
var libraries = strings.Fields(`log expvar runtime/metrics golang.org/x/exp/slog
	scrutineer/standin/log scrutineer/standin/expvar scrutineer/standin/github.com/prometheus

	cdr.dev/slog charm.land/log cloud.google.com/go/logging cosmossdk.io/log github.com/apex/log
	github.com/charmbracelet/log github.com/containerd/log github.com/ethereum/go-ethereum/log
	github.com/go-kit/kit/log github.com/go-kit/log github.com/go-kratos/kratos/v2/log
	github.com/go-logr github.com/gofiber/fiber/v2/log github.com/gogf/gf/v2/os/glog
	github.com/golang/glog github.com/google/logger github.com/gookit/slog
	github.com/hashicorp/go-hclog github.com/inconshreveable/log15 github.com/ipfs/go-log
	github.com/labstack/gommon/log github.com/lni/dragonboat/v3/logger
	github.com/lni/dragonboat/v4/logger github.com/natefinch/lumberjack github.com/ngaut/log
	github.com/op/go-logging github.com/phuslu/log github.com/pingcap/log github.com/pion/logging
	github.com/rs/zerolog github.com/sirupsen/logrus github.com/Sirupsen/logrus go.uber.org/zap
	gopkg.in/inconshreveable/log15.v2 gopkg.in/natefinch/lumberjack.v2 gopkg.in/op/go-logging.v1
	gorm.io/gorm/logger k8s.io/klog sigs.k8s.io/controller-runtime/pkg/log
	github.com/grpc-ecosystem/go-grpc-middleware/logging
	github.com/grpc-ecosystem/go-grpc-middleware/v2/interceptors/logging
	github.com/redis/go-redis/v9/logging

	contrib.go.opencensus.io github.com/armon/go-metrics github.com/cactus/go-statsd-client
	github.com/DataDog/datadog-go github.com/docker/go-metrics github.com/go-kit/kit/metrics
	github.com/grpc-ecosystem/go-grpc-middleware/providers/prometheus
	github.com/grpc-ecosystem/go-grpc-prometheus github.com/hashicorp/go-metrics
	github.com/opentracing github.com/prometheus github.com/rcrowley/go-metrics
	github.com/smira/go-statsd github.com/uber-go/tally github.com/VictoriaMetrics/metrics
	go.opencensus.io go.opentelemetry.io gopkg.in/alexcesaro/statsd.v2
	k8s.io/client-go/tools/metrics k8s.io/component-base/metrics
	sigs.k8s.io/controller-runtime/pkg/metrics`)

var own = regexp.MustCompile(`(^|/)(logger|logging|metrics|telemetry)$`)

// Declared lists the packages that the adapter names with //scrutineer:logger.
var Declared []string

// Has reports whether a package is for logging or metrics. A rewritten package is recognised by its
// name, and the report then lists it. The name "log" does not count, since that may be Raft's log.
func Has(importPath string, isRewritten bool) bool {
	if isBelowAny(importPath, Declared) {
		return true
	} else if isRewritten {
		return own.MatchString(importPath)
	}
	return isBelowAny(importPath, libraries)
}

func isBelowAny(importPath string, tops []string) bool {
	parts := strings.Split(importPath+"/", "/vendor/")
	for _, top := range tops {
		if strings.HasPrefix(parts[len(parts)-1], top+"/") {
			return true
		}
	}
	return false
}

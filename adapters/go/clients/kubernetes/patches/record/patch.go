//go:build scrutineer

package record

import (
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/klog/v2"
)

// Events go nowhere. The real broadcaster has goroutines, and the parameters differ by version.

func NewBroadcaster(...interface{}) EventBroadcaster { return &eventBroadcasterImpl{} }
func (*eventBroadcasterImpl) Shutdown()              {}
func (*recorderImpl) generateEvent(...interface{})   {}

func (e *eventBroadcasterImpl) StartRecordingToSink(EventSink) watch.Interface {
	return e.StartEventWatcher(nil)
}

func (e *eventBroadcasterImpl) StartStructuredLogging(klog.Level) watch.Interface {
	return e.StartEventWatcher(nil)
}

func (*eventBroadcasterImpl) StartEventWatcher(func(*core.Event)) watch.Interface {
	return watch.NewEmptyWatch()
}

package sync

import "scrutineer/sched"

// Map is a plain map inside, so that the state can show its entries.
type Map struct{ entries map[any]any }

func (m *Map) Load(key any) (value any, ok bool) {
	sched.Poll()
	value, ok = m.entries[key]
	return value, ok
}

func (m *Map) Store(key, value any) {
	if m.entries == nil {
		m.entries = map[any]any{}
	}
	m.entries[key] = value
}

func (m *Map) Delete(key any) { delete(m.entries, key) }
func (m *Map) Clear()         { m.entries = nil }

func (m *Map) Swap(key, value any) (previous any, ok bool) {
	previous, ok = m.Load(key)
	m.Store(key, value)
	return previous, ok
}

func (m *Map) LoadOrStore(key, value any) (actual any, ok bool) {
	if actual, ok = m.Load(key); ok {
		return actual, true
	}
	m.Store(key, value)
	return value, false
}

func (m *Map) LoadAndDelete(key any) (value any, ok bool) {
	defer m.Delete(key)
	return m.Load(key)
}

func (m *Map) CompareAndSwap(key, old, value any) bool {
	now, ok := m.Load(key)
	if ok = ok && now == old; ok {
		m.Store(key, value)
	}
	return ok
}

func (m *Map) CompareAndDelete(key, old any) bool {
	now, ok := m.Load(key)
	if ok = ok && now == old; ok {
		m.Delete(key)
	}
	return ok
}

func (m *Map) Range(f func(key, value any) bool) { sched.EachEntry[any, any](m.entries, f) }

//go:build scrutineer

// Generated stubs in a package that is not rewritten call these three methods of the real types.
// The stand-in of gRPC gets their arguments from here, so it needs no private name of the library.
// This file is compiled with the library's version of Go, which may lack `any`.

package grpc

import "context"

// An edit in rewriter/patch/grpc.go embeds this in a ClientConn.
type simulatedConn struct {
	simulatedCall   UnaryClientInterceptor
	simulatedStream StreamClientInterceptor
}

// Simulate lets the interceptors take all calls of the connection.
func (c *simulatedConn) Simulate(call UnaryClientInterceptor, stream StreamClientInterceptor) {
	c.simulatedCall, c.simulatedStream = call, stream
}

func (cc *ClientConn) Invoke(ctx context.Context, method string, args, reply interface{},
	options ...CallOption) error {
	if cc.simulatedCall == nil {
		return cc.real_Invoke(ctx, method, args, reply, options...)
	}
	return cc.simulatedCall(ctx, method, args, reply, cc, nil, options...)
}

func (cc *ClientConn) NewStream(ctx context.Context, description *StreamDesc, method string,
	options ...CallOption) (ClientStream, error) {
	if cc.simulatedStream == nil {
		return cc.real_NewStream(ctx, description, method, options...)
	}
	return cc.simulatedStream(ctx, description, cc, method, nil, options...)
}

// Another edit embeds this in a Server.
type simulatedServer struct{ simulatedServices map[*ServiceDesc]interface{} }

// Registered returns the implementation of each service.
func (s *simulatedServer) Registered() map[*ServiceDesc]interface{} { return s.simulatedServices }

func (s *Server) RegisterService(description *ServiceDesc, implementation interface{}) {
	s.real_RegisterService(description, implementation)
	if s.simulatedServices == nil {
		s.simulatedServices = map[*ServiceDesc]interface{}{}
	}
	copied := *description // The caller may reuse its description for another service.
	s.simulatedServices[&copied] = implementation
}

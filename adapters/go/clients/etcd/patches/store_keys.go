//go:build scrutineer

// This patch translates requests for keys, and their responses, between gRPC and the store.

package clientv3

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"

	"scrutineer/clients/etcd"
	"scrutineer/sched"
)

func (l *storeLink) Range(ctx context.Context, r *pb.RangeRequest, _ ...grpc.CallOption,
) (*pb.RangeResponse, error) {
	reply, err := l.ask(ctx, rangeCall(r))
	return rangeResponse(reply), err
}

func (l *storeLink) Put(ctx context.Context, r *pb.PutRequest, _ ...grpc.CallOption,
) (*pb.PutResponse, error) {
	reply, err := l.ask(ctx, putCall(r))
	return putResponse(reply), err
}

func (l *storeLink) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest,
	_ ...grpc.CallOption) (*pb.DeleteRangeResponse, error) {
	reply, err := l.ask(ctx, deleteCall(r))
	return deleteResponse(reply), err
}

func (l *storeLink) Txn(ctx context.Context, r *pb.TxnRequest, _ ...grpc.CallOption,
) (*pb.TxnResponse, error) {
	reply, err := l.ask(ctx, txnCall(r))
	return txnResponse(reply), err
}

func spanOf(key, end []byte) etcd.Span {
	return etcd.Span{Key: etcd.Text(key), End: etcd.Text(end)}
}

func rangeCall(r *pb.RangeRequest) etcd.Call {
	if r.Serializable {
		sched.Remark("a serializable read is never stale here, as it may be in a cluster of etcd")
	}
	call := etcd.Call{Type: "Get", Span: spanOf(r.Key, r.RangeEnd), Revision: r.Revision,
		Limit: r.Limit, KeysOnly: r.KeysOnly, CountOnly: r.CountOnly,
		MinCreated: r.MinCreateRevision, MaxCreated: r.MaxCreateRevision,
		MinModified: r.MinModRevision, MaxModified: r.MaxModRevision}
	if r.SortTarget != pb.RangeRequest_KEY {
		call.SortBy = r.SortTarget.String()
	}
	if r.SortOrder != pb.RangeRequest_NONE {
		call.Order = r.SortOrder.String()
	}
	return call
}

func putCall(r *pb.PutRequest) etcd.Call {
	return etcd.Call{Type: "Put", Span: spanOf(r.Key, nil), Value: etcd.Text(r.Value),
		Lease: r.Lease, WithOld: r.PrevKv, KeepsValue: r.IgnoreValue, KeepsLease: r.IgnoreLease}
}

func deleteCall(r *pb.DeleteRangeRequest) etcd.Call {
	return etcd.Call{Type: "Delete", Span: spanOf(r.Key, r.RangeEnd), WithOld: r.PrevKv}
}

func txnCall(r *pb.TxnRequest) etcd.Call {
	call := etcd.Call{Type: "Txn", Then: branchCalls(r.Success), Else: branchCalls(r.Failure)}
	for _, c := range r.Compare {
		call.If = append(call.If, etcd.Comparison{Span: spanOf(c.Key, c.RangeEnd),
			Target: c.Target.String(), Is: c.Result.String(), Value: etcd.Text(c.GetValue()),
			// At most one of these four numbers is not zero.
			Number: c.GetVersion() + c.GetCreateRevision() + c.GetModRevision() + c.GetLease()})
	}
	return call
}

func branchCalls(branch []*pb.RequestOp) (all []etcd.Call) {
	for _, op := range branch {
		switch r := op.Request.(type) {
		case *pb.RequestOp_RequestRange:
			all = append(all, rangeCall(r.RequestRange))
		case *pb.RequestOp_RequestPut:
			all = append(all, putCall(r.RequestPut))
		case *pb.RequestOp_RequestDeleteRange:
			all = append(all, deleteCall(r.RequestDeleteRange))
		default:
			all = append(all, txnCall(op.GetRequestTxn()))
		}
	}
	return all
}

func keyValueOf(e etcd.Entry) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{Key: e.Key.Bytes(), Value: e.Value.Bytes(), CreateRevision: e.Created,
		ModRevision: e.Modified, Version: e.Version, Lease: e.Lease}
}

func keyValuesOf(reply etcd.Reply) (all []*mvccpb.KeyValue) {
	for _, one := range reply.Entries {
		all = append(all, keyValueOf(one))
	}
	return all
}

func rangeResponse(reply etcd.Reply) *pb.RangeResponse {
	return &pb.RangeResponse{Header: headerOf(reply), Kvs: keyValuesOf(reply), More: reply.More,
		Count: reply.Count}
}

func putResponse(reply etcd.Reply) *pb.PutResponse {
	response := &pb.PutResponse{Header: headerOf(reply)}
	if len(reply.Entries) > 0 {
		response.PrevKv = keyValueOf(reply.Entries[0])
	}
	return response
}

func deleteResponse(reply etcd.Reply) *pb.DeleteRangeResponse {
	return &pb.DeleteRangeResponse{Header: headerOf(reply), Deleted: reply.Count,
		PrevKvs: keyValuesOf(reply)}
}

func txnResponse(reply etcd.Reply) *pb.TxnResponse {
	response := &pb.TxnResponse{Header: headerOf(reply), Succeeded: reply.Type == "Yes"}
	for _, part := range reply.Replies {
		op := &pb.ResponseOp{}
		switch part.To {
		case "Get":
			op.Response = &pb.ResponseOp_ResponseRange{ResponseRange: rangeResponse(part)}
		case "Put":
			op.Response = &pb.ResponseOp_ResponsePut{ResponsePut: putResponse(part)}
		case "Delete":
			op.Response = &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: deleteResponse(part)}
		default:
			op.Response = &pb.ResponseOp_ResponseTxn{ResponseTxn: txnResponse(part)}
		}
		response.Responses = append(response.Responses, op)
	}
	return response
}

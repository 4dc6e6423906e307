# base: lease
# The client takes the key, and gives it a ttl in a second call.
s|n.store.Acquire(ctx, leaseKey, n.name, leaseTime); err == nil && token > 0 {|n.take(ctx); err == nil \&\& token > 0 {|
s|^// lead writes to the ledger.*|func (n *Node) take(ctx context.Context) (int64, error) {\n\ttoken, err := n.store.Acquire(ctx, leaseKey, n.name, 0)\n\tfor token > 0 \|\| err != nil {\n\t\tif _, failed := n.store.CompareAndSet(ctx, leaseKey, n.name, n.name, leaseTime); failed == nil {\n\t\t\tbreak\n\t\t}\n\t\ttime.Sleep(interval)\n\t}\n\treturn token, err\n}\n\n&|

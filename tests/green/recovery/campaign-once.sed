# base: lease
# The client does not campaign again after it has lost the lease.
s|^\t\t\tn.trustUntil(time.Time{})|&\n\t\t\treturn|

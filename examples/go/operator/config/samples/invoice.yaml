apiVersion: example.com/v1
kind: Invoice
metadata:
  name: january
spec:
  cents: 4200

apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: invoices.example.com
spec:
  group: example.com
  names:
    kind: Invoice
    plural: invoices
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                cents: {type: integer}
                currency: {type: string, default: EUR}
            status:
              type: object
              properties:
                billedGeneration: {type: integer}

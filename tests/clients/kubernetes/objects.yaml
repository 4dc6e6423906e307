apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: chores.example.org}
spec:
  group: example.org
  names: {kind: Chore, plural: chores}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                count: {type: integer, default: 3}
                version: {type: string}
                share: {type: number}
                mode: {type: string, default: fast}
                limits:
                  type: object
                  default: {}
                  properties:
                    cpu: {type: string, default: "1"}
                absent:
                  type: object
                  properties:
                    cpu: {type: string, default: "1"}
                steps:
                  type: array
                  items:
                    type: object
                    properties:
                      tries: {type: integer, default: 2}
                byName:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      tries: {type: integer, default: 1}
                      runs: {type: boolean}
---
apiVersion: example.org/v1
kind: Chore
metadata:
  name: first
spec:
  version: "1.10"
  share: 0.5
  mode:
  steps: [{}, {tries: 5}]
  byName:
    a: &usual {runs: yes}
    b:
      <<: *usual
      tries: 7

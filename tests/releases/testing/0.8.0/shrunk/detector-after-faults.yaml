protocol: perfect-failure-detector
nodes: 2
seed: 1
network: lan
faults:
  - loss:100%@0us
nodeStart: after-faults
for: 180ms
workload: none
disk: none
expect:
  verdict: violated
  property: strong accuracy

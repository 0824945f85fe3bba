protocol: ./two-messages.js
nodes: 2
seed: 1
network: lan
faults:
  - loss:100%@0us+1ms
nodeStart: after-faults
for: 100.043ms
workload: none
disk: none
expect:
  verdict: violated
  property: the first precedes

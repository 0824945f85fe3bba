protocol: ./own-names.js+told-before-written
nodes: 2
seed: 1
for: 1ms
workload: none
clients: 0
disk: none
steps:
  - deliver:0>1:tell@0us+1ms
expect:
  verdict: violated
  property: one value a ballot

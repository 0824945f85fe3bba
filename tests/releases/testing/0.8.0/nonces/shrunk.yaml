protocol: ./seats.js
nodes: 1
seed: 1
network: bitcoin
requests:
  - submit bob at 0@1s
  - "submit bob #2 at 0@2s"
for: 2617.723ms
workload: none
disk: none
expect:
  verdict: violated
  property: sold once

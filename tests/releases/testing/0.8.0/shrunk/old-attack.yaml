protocol: hotstuff+timeouts-on-trust
nodes: 4
seed: 1
byzantine:
  - 0=invents-timeouts
for: 780ms
workload: key-value
clients: 1
disk: none
steps:
  - ask:0.1>1:get k5 by lease@1ms+1ms
  - timeout:1:view@778ms
  - deliver:1>0:newView@778ms+1ms
  - deliver:0>1:sync@779ms+1ms
expect:
  verdict: violated
  property: certificates have a quorum

protocol: byzantine-generals+commander-believed
nodes: 4
seed: 1
network: lan
byzantine:
  - 0=two-orders
for: 30.849ms
workload: proposals
clients: 1
disk: none
expect:
  verdict: violated
  property: IC1

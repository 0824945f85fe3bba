protocol: ./timer-race.js
nodes: 3
seed: 1
network: lan
for: 10s
workload: none
disk: none
expect:
  verdict: violated
  property: no node gives up
inexactClocks: false

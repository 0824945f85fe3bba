protocol: dls+one-announcement-believed
nodes: 4
seed: 781182562
byzantine:
  - 1=two-values
  - 2=two-values
allowExcessFaults: true
for: 284ms
workload: proposals
clients: 3
disk: none
properties:
  - locked decision
steps:
  - ask:2.1>2:propose value 2@1ms+1ms
  - deliver:2>0:list@2ms+1ms
  - ask:1.1>1:propose value 1@4ms+1ms
  - ask:0.1>0:propose value 0@6ms+1ms
  - deliver:1>0:list@5ms+3ms
  - timeout:2:round@26ms
  - deliver:2>1:claim@26ms+1ms
  - deliver:2>0:claim@26ms+2ms
  - timeout:1:round@29ms
  - timeout:0:round@30ms
  - deliver:0>2:claim@30ms+1ms
  - timeout:1:round@51ms
  - deliver:1>0:claim@51ms+1ms
  - deliver:1>2:claim@51ms+2ms
  - timeout:0:round@54ms
  - timeout:2:round@55ms
  - deliver:0>1:claim@54ms+2ms
  - timeout:0:round@77ms
  - deliver:0>1:claim@77ms+1ms
  - timeout:2:round@79ms
  - timeout:1:round@79ms
  - deliver:0>2:claim@77ms+3ms
  - deliver:1>0:claim@79ms+2ms
  - timeout:1:round@104ms
  - timeout:2:round@105ms
  - timeout:0:round@106ms
  - deliver:1>2:claim@104ms+3ms
  - deliver:2>1:claim@105ms+3ms
  - deliver:1>0:claim@104ms+5ms
  - timeout:2:round@132ms
  - timeout:1:round@133ms
  - timeout:0:round@134ms
  - deliver:2>1:claim@132ms+3ms
  - deliver:2>3:claim@132ms+4ms
  - deliver:2>0:claim@132ms+5ms
  - deliver:1>3:claim@133ms+5ms
  - timeout:1:round@160ms
  - timeout:0:round@161ms
  - deliver:1>0:claim@160ms+2ms
  - deliver:1>3:claim@160ms+3ms
  - deliver:0>1:claim@161ms+3ms
  - timeout:3:round@165ms
  - timeout:0:round@188ms
  - timeout:1:round@189ms
  - timeout:3:round@190ms
  - deliver:0>3:claim@188ms+3ms
  - deliver:0>1:claim@188ms+4ms
  - deliver:1>0:claim@189ms+4ms
  - timeout:3:round@215ms
  - timeout:1:round@216ms
  - timeout:0:round@217ms
  - deliver:3>0:claim@215ms+3ms
  - deliver:3>1:claim@215ms+3ms
  - deliver:1>3:claim@216ms+3ms
  - deliver:0>2:list@218ms+2ms
  - deliver:1>2:list@218ms+3ms
  - timeout:0:round@245ms
  - timeout:1:round@246ms
  - timeout:3:round@247ms
  - deliver:0>1:claim@245ms+3ms
  - deliver:0>3:claim@245ms+4ms
  - deliver:1>2:claim@246ms+3ms
  - deliver:1>0:claim@246ms+4ms
  - deliver:0>2:claim@245ms+6ms
  - deliver:2>1:lock@251ms+1ms
  - deliver:2>0:lock@251ms+2ms
  - timeout:1:round@275ms
  - timeout:3:round@276ms
  - timeout:0:round@277ms
  - deliver:1>0:claim@275ms+3ms
  - deliver:1>2:claim@275ms+4ms
  - deliver:3>1:claim@276ms+4ms
  - timeout:2:round@281ms
  - deliver:0>2:acknowledge@278ms+4ms
  - deliver:1>2:acknowledge@280ms+3ms
  - deliver:2>0:decide@283ms+1ms
expect:
  verdict: violated
  property: locked decision

import { testDivergence, testRollingUpgrade } from './testing/upgrade-tests.ts'

for (const protocol of ['raft', 'multi-paxos']) {
  testRollingUpgrade(protocol)
  testDivergence(protocol)
}

import { testDivergence, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('multi-paxos')
testDivergence('multi-paxos')

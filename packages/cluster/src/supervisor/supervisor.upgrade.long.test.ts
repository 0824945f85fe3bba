import { testMixedVersions, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('multi-paxos')
testMixedVersions('multi-paxos', '0.3.0')
testMixedVersions('multi-paxos', '0.6.0')
testMixedVersions('multi-paxos', '0.7.0')
testMixedVersions('raft', '0.7.0')

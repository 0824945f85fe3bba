import { testMixedVersions, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('multi-paxos')
testMixedVersions('multi-paxos', 'oldest')
testMixedVersions('multi-paxos', 'newest')

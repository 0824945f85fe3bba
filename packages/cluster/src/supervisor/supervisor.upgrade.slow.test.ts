import { testMixedVersions, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('raft')
testMixedVersions('raft', '0.3.0')
testMixedVersions('raft', '0.6.0')

import { testMixedVersions, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('raft')
testMixedVersions('raft', 'oldest')
testMixedVersions('raft', 'newest')

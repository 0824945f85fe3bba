import {
  testJoinsAcrossVersions,
  testMixedVersions,
  testRollingUpgrade,
} from './testing/upgrade-tests.ts'

testRollingUpgrade('raft')
testMixedVersions('raft', '0.3.0')
testMixedVersions('raft', '0.6.0')
testJoinsAcrossVersions('0.7.0')

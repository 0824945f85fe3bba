import { testForgedReplies, testReplayedWrite } from './testing/quorum-channel-tests.ts'

testForgedReplies('pbft', 'equivocates')
testReplayedWrite('pbft')

// Without the collecting record, a coordinator that crashes during the vote forgets the transaction. It then tells a
// prepared subordinate to commit, although the other subordinate may have voted no.
import { defineProtocol } from 'quorate'
import { declaration, PresumedCommit } from './presumed-commit.ts'

class NoCollectingRecord extends PresumedCommit {
  override logCollecting() {}
}

export default defineProtocol({
  ...declaration,
  name: 'presumed-commit-no-collecting-record',
  node: NoCollectingRecord,
})

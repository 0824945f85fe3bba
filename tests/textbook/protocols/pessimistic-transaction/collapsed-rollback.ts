// A reduced model of TiKV's issue 7364. The rollback record of a key that was not yet locked is unprotected. Once a later
// record has replaced it, a delayed request can lock the key, and the transaction commits.
import { defineProtocol } from 'quorate'
import { declaration, PessimisticTransaction } from './pessimistic-transaction.ts'

class CollapsedRollback extends PessimisticTransaction {
  override protectsRollback() {
    return this.key !== 'free'
  }
}

export default defineProtocol({
  ...declaration,
  name: 'collapsed-rollback',
  node: CollapsedRollback,
})

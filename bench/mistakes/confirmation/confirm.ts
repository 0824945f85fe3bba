import type { Mistake } from '../catalog.ts'
import { digestsScenarios } from './digests-scenarios.ts'
import { eventsScenarios } from './events-scenarios.ts'
import { feedScenarios } from './feed-scenarios.ts'
import { flagsScenarios } from './flags-scenarios.ts'
import { indexerScenarios } from './indexer-scenarios.ts'
import { invoicesScenarios } from './invoices-scenarios.ts'
import { jobsScenarios } from './jobs-scenarios.ts'
import { ledgerScenarios } from './ledger-scenarios.ts'
import { ordersScenarios } from './orders-scenarios.ts'
import { payoutsScenarios } from './payouts-scenarios.ts'
import { remindersScenarios } from './reminders-scenarios.ts'
import { runScenario } from './scenario.ts'

const scenarios = {
  ...ledgerScenarios,
  ...feedScenarios,
  ...jobsScenarios,
  ...eventsScenarios,
  ...invoicesScenarios,
  ...ordersScenarios,
  ...flagsScenarios,
  ...remindersScenarios,
  ...indexerScenarios,
  ...payoutsScenarios,
  ...digestsScenarios,
}

/** A mistake is confirmed if real Node.js behaves wrongly with the mistake, and rightly without it. */
export async function confirm(mistake: Mistake): Promise<{ isConfirmed: boolean; detail: string }> {
  const ofCorrect = await runScenario(scenarios[mistake])
  if (ofCorrect) return { isConfirmed: false, detail: `without the mistake, ${ofCorrect}` }
  const wrong = await runScenario(scenarios[mistake], mistake)
  return { isConfirmed: wrong !== undefined, detail: wrong ?? 'the behaviour is right' }
}

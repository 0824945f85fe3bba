import type { Summary } from '@quorate/reports/output/summary'
import { noBreakSpace } from '@quorate/reports/output/text-layout'
import type { Plan } from '@quorate/simulator/experiments'

/**
 * The row that says what none of these runs has tried, with the flag that tries it. Empty if there is nothing to say.
 * @param hasFaults whether a fault was injected in any run
 */
export function notTriedRows(plans: readonly Plan[], hasFaults: boolean): Summary['rows'] {
  const inAll = (test: (plan: Plan) => unknown) => plans.every(test)
  const untried = [
    !hasFaults && inAll(({ chaos }) => !chaos) && 'faults (--chaos)',
    inAll(({ protocol, byzantine }) => protocol.family === 'byzantine' && byzantine.size === 0) &&
      'Byzantine nodes (--byzantine)',
    inAll(({ protocol, workload }) => protocol.requests.pay && workload !== 'payments') &&
      'payments (--workload payments)',
    inAll(({ workload, readShare }) => workload === 'key-value' && readShare === 0) &&
      inAll(({ protocol }) => protocol.requests.read) &&
      'reads (--reads 0.5)',
  ].filter((one) => typeof one === 'string')
  // A flag stays on one line with its value.
  const text = untried.map((one) => one.replace(/(--\S+) /, `$1${noBreakSpace}`)).join(', ')
  return text === '' ? [] : [['Not tried', text]]
}

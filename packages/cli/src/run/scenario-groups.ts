import type { FlagGroups } from '../input/help-layout.ts'

/** The flags of a scenario, as the help of `run`, `sweep` and `lab` groups them. */
export const scenarioGroups: FlagGroups = {
  'The cluster and its network:': [
    '--nodes',
    '--param',
    '--network',
    '--regions',
    '--bandwidth',
    '--synchrony',
    '--disk',
  ],
  'Faults:': [
    '--chaos',
    '--faults',
    '--fault',
    '--byzantine',
    '--allow-excess-faults',
    '--membership-changes',
    '--intervene',
    '--node-start',
    '--chaos-duplicates',
  ],
  'Clients and requests:': [
    '--workload',
    '--clients',
    '--rate',
    '--think-time',
    '--reads',
    '--request-size',
    '--varied-requests',
    '--request',
    '--command',
  ],
  'Chains:': ['--hash-power', '--stakes', '--await', '--nonce-in-text'],
  'The run and its checks:': ['--seed', '--for', '--until', '--property', '--passing'],
}

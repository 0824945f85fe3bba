import { setTimeout as sleep } from 'node:timers/promises'
import { type Agent, type AgentStatus, type Excerpt, replicaTimeoutMs } from './agent.ts'
import { AnswerChecker } from './answer-checker.ts'
import { Caller } from './calls.ts'
import type { Deployment } from './deployment.ts'
import { check } from './facts.ts'

export const allHosts = [0, 1, 2]
const callTimeoutMs = replicaTimeoutMs + 500
const pollMs = 250
/** It outlasts the faults of a seed, and TCP's backoff after them. */
export const maxWaitMs = 120_000

/** The three replicas' hosts, as the client and the operator reach them. */
export class Hosts {
  /** It sees every answer, also those that the operator gets. */
  readonly checker = new AnswerChecker()
  readonly #agents: readonly Caller<Agent>[]
  readonly #deployments: Deployment[]

  constructor(ports: readonly number[], first: Deployment) {
    this.#agents = ports.map((port) => new Caller(port))
    this.#deployments = ports.map(() => first)
  }

  deploymentOf(host: number): Deployment {
    return this.#deployments[host] as Deployment
  }

  pay(host: number, id: number): Promise<Excerpt> {
    return this.checker.checked(host, () => this.#agent(host).call('pay', id, callTimeoutMs))
  }

  read(host: number): Promise<Excerpt> {
    return this.checker.checked(host, () =>
      this.#agent(host).call('read', undefined, callTimeoutMs),
    )
  }

  /** @returns undefined if the host does not reply */
  status(host: number): Promise<AgentStatus | undefined> {
    return this.#agent(host)
      .call('status', undefined, callTimeoutMs)
      .catch(() => undefined)
  }

  backup(host: number): Promise<string> {
    return this.#agent(host).call('backup', undefined, callTimeoutMs)
  }

  keepThisState(host: number): Promise<void> {
    const { serial } = this.deploymentOf(host)
    return this.#agent(host).call('keepThisState', serial, 2 * callTimeoutMs)
  }

  /**
   * Restarts or stops the replicas on these hosts at the same time, with a change of their deployments. No failure is
   * expected unless the change names one.
   * @returns the statuses of the replicas before they were closed
   */
  async deploy(
    hosts: readonly number[],
    change: Partial<Deployment>,
    backup?: string,
  ): Promise<AgentStatus[]> {
    const deployTo = (host: number) => {
      const before = this.deploymentOf(host)
      const serial = before.serial + 1
      const deployment = {
        ...before,
        isRunning: true,
        expectedFailure: undefined,
        ...change,
        serial,
      }
      const argument = { deployment, ...(backup && { backup }) }
      this.#deployments[host] = deployment
      return retry(`n${host} takes its deployment`, () =>
        this.#agent(host).call('deploy', argument, callTimeoutMs),
      )
    }
    return await Promise.all(hosts.map(deployTo))
  }

  #agent(host: number): Caller<Agent> {
    return this.#agents[host] as Caller<Agent>
  }
}

/** @returns whether the condition came to hold within the time */
export async function holdsWithin(
  timeMs: number,
  condition: () => Promise<boolean>,
): Promise<boolean> {
  const endMs = performance.now() + timeMs
  while (!(await condition())) {
    if (performance.now() > endMs) return false
    await sleep(pollMs)
  }
  return true
}

/** Repeats an attempt until it does not throw. If it never succeeds, that is a violation, which ends the run. */
export async function retry<Result>(goal: string, attempt: () => Promise<Result>): Promise<Result> {
  const endMs = performance.now() + maxWaitMs
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (performance.now() > endMs) {
        const violation = `the operator has waited in vain until ${goal}: ${(error as Error).message}`
        check('all replicas answer after the remedies', violation)
        throw error
      }
    }
    await sleep(pollMs)
  }
}

import { DefiniteFailure } from 'quorate/system'
import { log, reached } from './facts.ts'
import { awaitHealth } from './health.ts'
import { type Hosts, retry } from './hosts.ts'
import { type Canary, changeCommand, deployCanary, rollBack, upgrade } from './releases.ts'
import { type Backup, type RestoreWay, restore, takeBackup } from './restores.ts'

/** `host` is the one on which the action begins. */
export type Action = { readonly host: number } & (
  | { readonly kind: 'upgrade' | 'backup' | 'keep state' | 'change command' }
  | { readonly kind: 'rollback'; readonly count: number }
  | { readonly kind: 'restore'; readonly way: RestoreWay }
  | ({ readonly kind: 'canary' } & Canary)
)

/** Does one action at a time. Each begins and ends with a healthy cluster, so any action may be left out. */
export class Operator {
  readonly #hosts: Hosts
  #backup: Backup | undefined
  #isBusy = false

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  async perform(action: Action): Promise<void> {
    if (this.#isBusy) throw new DefiniteFailure('the operator is busy')
    const isUpgraded = this.#hosts.deploymentOf(action.host).release.version === 2
    if (isUpgraded && (action.kind === 'upgrade' || action.kind === 'rollback'))
      throw new DefiniteFailure('the machine has already switched to version 2')
    this.#isBusy = true
    await awaitHealth(this.#hosts)
    log(`begins ${JSON.stringify(action)}`)
    await this.#carryOut(action)
    log(`has finished ${action.kind}`)
    this.#isBusy = false
  }

  async #carryOut(action: Action): Promise<void> {
    const hosts = this.#hosts
    const { host } = action
    switch (action.kind) {
      case 'upgrade':
        return await upgrade(hosts, host)
      case 'rollback':
        return await rollBack(hosts, host, action.count)
      case 'canary':
        return await deployCanary(hosts, host, action)
      case 'change command':
        return await changeCommand(hosts, host)
      case 'keep state':
        await retry(`n${host} sends its state`, () => hosts.keepThisState(host))
        return reached('keepThisState() is called on a healthy cluster')
      case 'backup':
        this.#backup = await takeBackup(hosts, host)
        return
      case 'restore':
        this.#backup ??= await takeBackup(hosts, host)
        return await restore(hosts, this.#backup, action.way, host)
    }
  }
}

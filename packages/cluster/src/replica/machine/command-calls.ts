import { withoutPauses } from '@quorate/state-machines/pieces'
import type { Channel } from '../../client/channel.ts'
import { RefusedError, UnknownOutcomeError } from '../../client/client-errors.ts'
import { runMethod } from '../local-route.ts'
import { copying } from '../values/decode.ts'
import { copyOf } from '../values/read-only.ts'
import { newSeed } from './current-command.ts'
import type { Code } from './fingerprints.ts'
import { encodeEntry, type Outcome, unpack } from './formats.ts'
import type { MachineCoordinator } from './machine-coordinator.ts'
import { entryOf, type TranslatedCall, translate } from './until-switch.ts'
import { type Version, versionsBetween } from './versions.ts'
import type { VouchedAnswers } from './vouched-answers.ts'

/** The calls of `replica.run`. */
export class CommandCalls {
  readonly #coordinator: MachineCoordinator
  readonly #channel: Channel
  readonly #answers: VouchedAnswers

  constructor(coordinator: MachineCoordinator, channel: Channel, answers: VouchedAnswers) {
    this.#answers = answers
    this.#coordinator = coordinator
    this.#channel = channel
  }

  async run(name: string, given: unknown[]): Promise<unknown> {
    const coordinator = this.#coordinator
    const { machine, rollout, detector, clock } = coordinator
    const mustWait = detector.objection !== undefined || rollout.answers || !clock.isKnown
    const mayRetry = machine.version !== machine.newest || machine.commandsRun === 0
    // The caller may change its objects meanwhile.
    const operands =
      mustWait || mayRetry ? withoutPauses(copying(given, `${name}.arguments`)) : given
    const deadlineMs = mustWait || mayRetry ? performance.now() + coordinator.timeoutMs : 0
    if (mustWait) {
      await coordinator.permission(name)
      await rollout.answers
      if (!(await coordinator.until(() => clock.isKnown, deadlineMs)))
        throw await coordinator.refusal(name, 'no peer answers')
    }
    for (;;) {
      const running = rollout.runningVersion
      const isFirst = machine.commandsRun === 0
      const later = versionsBetween(machine.versions, running, machine.newest)
      // A conversion may change the arguments, which another attempt needs as they were.
      const call = translate(later, name, later.length > 0 ? copyOf(operands) : operands)
      if (call) {
        const seed = newSeed()
        const { vouchedAt } = detector
        const outcome = unpack(await this.#send(name, call, running, seed)) as Outcome
        if (!(mayRetry && 'refused' in outcome)) {
          // A comparison may have vouched for the state meanwhile, but that says nothing about a result.
          if (machine.changes.lastRunAt > vouchedAt) await this.#awaitVoucher(name, seed)
          return call.resultOf(machine.outcomes.resultOf(outcome))
        }
      }
      // Either the call must wait for the switch, or the switch or another first command has overtaken it.
      const mayGoOn = () =>
        rollout.runningVersion !== running || (isFirst && machine.commandsRun > 0)
      if (!(await coordinator.until(mayGoOn, deadlineMs)))
        throw await coordinator.refusal(name, rollout.reasonToWait)
    }
  }

  /** @throws UnknownOutcomeError */
  async #awaitVoucher(what: string, seed: number): Promise<void> {
    const reason = await this.#answers.objectionToResult(seed)
    if (reason === undefined) return
    const message = `'${what}' is in the log, but its result is not known: ${reason}`
    throw await this.#coordinator.withFailure(new UnknownOutcomeError(message))
  }

  /** @throws RefusedError if some member could not apply the command, and BadRequestError */
  #send(what: string, call: TranslatedCall, running: Version, seed: number): Promise<Uint8Array> {
    const { machine, rollout, clock } = this.#coordinator
    const reason = rollout.reasonToRefuse(call.name, running)
    if (reason) throw new RefusedError(`'${what}' was not done: ${reason}`)
    const { commands, initialState } = running.code
    const stamp = { timeMs: clock.nowMs(), seed }
    const fingerprint = rollout.fingerprintFor(commands.get(call.name) as Code)
    const entry = entryOf(call, running, stamp, fingerprint)
    const request = encodeEntry(
      machine.commandsRun > 0 ? entry : { ...entry, initialFingerprint: initialState.fingerprint },
    )
    return this.#channel.call({ method: runMethod, request, effect: 'write', what })
  }
}

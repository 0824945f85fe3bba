import { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { Clock } from '@quorate/simulator/simulation/node/clock'
import { NodeDisk } from '../disk/node-disk.ts'
import type { ReportedOperation } from '../messages/files.ts'
import {
  type LockstepNode,
  type LockstepProgram,
  openedSocket,
  type StepOutput,
  type WorkKind,
} from '../messages/lockstep.ts'
import { delayName } from './delays.ts'
import type { NodeProcess, NodeUnderTest } from './node-under-test.ts'
import { defaultWallStartMicros, faultsOf, type SystemTestPlan } from './system-test-plan.ts'
import { needsDisk } from './test-fault.ts'
import { type RunListeners, TestRun } from './test-run.ts'
import type { Timer } from './timeline.ts'

export interface VirtualOptions extends RunListeners {
  /** Called every few hundred events. It may show progress and wait, and returns false to end the run early. */
  readonly proceed?: (run: TestRun) => boolean | Promise<boolean>
}

/** A node did something that its adapter cannot control, so the run cannot be trusted. */
export class EscapedAdapter extends Error {
  override readonly name = 'EscapedAdapter'
  kind: 'socket' | 'other' = 'other'
}

/** Computation takes no virtual time. Without this, two nodes that answer each other at once would stop the clock. */
const overheadMicros = 200
const eventsPerSlice = 256
/** Enough to show how two handlers have interleaved. */
const maxFileCalls = 16

/**
 * Runs a plan in virtual time. The same plan and program give the same trace.
 * @throws EscapedAdapter
 */
export async function runInVirtualTime(
  plan: SystemTestPlan,
  program: LockstepProgram,
  options: VirtualOptions = {},
): Promise<TestRun> {
  const steps: (() => void | Promise<void>)[] = []
  const { nodeIds } = plan.settings
  const hasDisks = plan.watchesFirstStart || faultsOf(plan).some(needsDisk)
  const disks = new Map<string, NodeDisk>()
  for (const name of hasDisks ? nodeIds : [])
    if (program.filesOf && !program.ownDiskOf?.(name))
      disks.set(name, new NodeDisk(program.filesOf(name), plan.settings.fileSystem))
  const spawn = (node: NodeUnderTest) => {
    const { name, starts } = node
    const seed = new Random(plan.seed).split(name).split(starts).nextUint32()
    const workDelays = run.delays.ofWork(name)
    const lockstep = program.start(seed, { name, reportsFiles: hasDisks, workDelays })
    return new VirtualProcess(lockstep, node, run, (step) => steps.push(step))
  }
  const emptyDirectory = (name: string) => {
    program.filesOf?.(name).replace(new Map())
    disks.get(name)?.clear()
  }
  const run: TestRun = new TestRun(plan, {
    ...options,
    overheadMicros,
    spawn,
    disks,
    ownDiskOf: (name) => program.ownDiskOf?.(name),
    emptyDirectory,
  })
  try {
    run.start()
    for (let events = 1; !run.isOver; events += 1) {
      const step = steps.shift()
      const pending = step ? step() : run.timeline.runNext()
      if (pending) await pending
      if (events % eventsPerSlice === 0 && (await options.proceed?.(run)) === false) break
    }
  } finally {
    run.stop()
  }
  return run
}

/** A lockstep node as a process. Its steps are queued, since they may be asynchronous and the harness is not. */
class VirtualProcess implements NodeProcess {
  readonly #lockstep: LockstepNode
  readonly #node: NodeUnderTest
  readonly #run: TestRun
  readonly #enqueue: (step: () => void | Promise<void>) => void
  readonly #clock = new Clock()
  #jumpMicros: Micros = 0
  #wakeMicros: Micros | undefined
  #wakesFor: WorkKind | undefined
  #waitingSyncs = 0
  /** The asynchronous file operations that no event of the trace has yet. */
  #fileCalls: string[] = []
  /** By inode: the path with which the file was opened. */
  readonly #paths = new Map<string, string>()
  #timer: Timer | undefined
  #isPaused = false
  #isKilled = false
  /** The file operations of the current step, and how many of them have taken effect. */
  #operations: readonly ReportedOperation[] = []
  #applied = 0
  /** The rest of the current step. It outlasts an event only while the node waits for a sync. */
  #rest: Generator<void, void> | undefined
  #syncMicros: Micros = 0
  /** When the sync began that it waits for. */
  #blockedMicros: Micros | undefined

  constructor(
    lockstep: LockstepNode,
    node: NodeUnderTest,
    run: TestRun,
    enqueue: (step: () => void | Promise<void>) => void,
  ) {
    this.#lockstep = lockstep
    this.#node = node
    this.#run = run
    this.#enqueue = enqueue
    this.#step(undefined)
  }

  write(line: string, turnContinues?: boolean): void {
    this.#step(line, turnContinues)
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused
    this.#setTimer()
  }

  setClock(jumpMicros: Micros, driftPpm: number): void {
    this.#jumpMicros = jumpMicros
    if (driftPpm === this.#clock.driftPpm) return
    this.#clock.setDrift(this.#run.timeline.nowMicros, driftPpm)
    this.#setTimer()
  }

  setSyncMicros(micros: Micros): void {
    const mustWake = this.#waitingSyncs > 0 && micros !== this.#syncMicros
    this.#syncMicros = micros
    if (mustWake) [this.#wakeMicros, this.#wakesFor] = [0, 'files']
    if (mustWake || this.#blockedMicros !== undefined) this.#setTimer()
  }

  kill(): void {
    this.#isKilled = true
    this.#setTimer()
    this.#lockstep.kill()
    if (!this.#run.isOver && this.#rest)
      this.#run.disks.get(this.#node.name)?.undo(this.#operations.slice(this.#applied))
  }

  /** @param work what the node is woken for, if that is no timer */
  #step(line: string | undefined, turnContinues?: boolean, work?: WorkKind): void {
    this.#enqueue(() => {
      if (this.#isKilled) return undefined
      const monotonicMicros = this.#clock.localNow(this.#run.timeline.nowMicros)
      const { wallStartMicros = defaultWallStartMicros } = this.#run.plan
      const wallMicros = wallStartMicros + monotonicMicros + this.#jumpMicros
      const syncMicros = this.#syncMicros
      const input = { monotonicMicros, wallMicros, line, turnContinues, syncMicros }
      const output = this.#lockstep.step(input)
      return output instanceof Promise
        ? output.then((settled) => this.#take(settled, work))
        : this.#take(output, work)
    })
  }

  #take(output: StepOutput, work: WorkKind | undefined): void {
    const { name } = this.#node
    const run = this.#run
    if (output.escape !== undefined) {
      const error = new EscapedAdapter(`${name} ${output.escape}`)
      if (output.escape === openedSocket) error.kind = 'socket'
      throw error
    }
    for (const incident of output.incidents ?? []) run.incidents.add(this.#node, incident)
    for (const words of output.warnings ?? []) run.warn(name, words)
    for (const words of output.uncontrolled ?? []) run.uncontrolled.add(`${name} ${words}`)
    if (output.loaded && this.#node.starts > 1) run.restored.loaded(name, output.loaded)
    if (output.hasSaved) run.restored.saved(name)
    if (output.wakesFor) run.delays.used.add(delayName(output.wakesFor, name))
    if (output.fileCalls)
      this.#fileCalls = [...this.#fileCalls, ...output.fileCalls].slice(-maxFileCalls)
    // Most steps of asynchronous work only start the next operation, and would crowd a diagram.
    if (work && output.stdout !== '')
      run.trace.add({ kind: 'timeout', who: name, work, fileCalls: this.#fileCalls.splice(0) })
    this.#rest = this.#effectsOf(output)
    this.#continue()
  }

  #continue(): void {
    const wakeMicros = this.#wakeMicros
    const isDone = this.#rest?.next().done
    if (isDone) this.#rest = undefined
    if (!isDone || wakeMicros !== this.#wakeMicros || !this.#timer) this.#setTimer()
  }

  /**
   * The step has already run to its end. A crash within it discards the messages and undoes the writes after that point,
   * and a slow sync holds them back.
   */
  *#effectsOf({
    stdout,
    stderr,
    wakeMicros,
    wakesFor,
    hasPendingWork = false,
    waitingSyncs = 0,
    failure,
    cause,
    fileOperations = [],
  }: StepOutput): Generator<void, void> {
    const node = this.#node
    node.beginStep()
    if (stderr !== '') node.onStderr(stderr)
    this.#operations = fileOperations
    this.#applied = 0
    const syncMicros = this.#syncMicros
    node.delayedSyncs += Math.max(0, waitingSyncs - this.#waitingSyncs)
    this.#waitingSyncs = waitingSyncs
    const unprinted = fileOperations.length > 0 ? yield* this.#applyInOrder(stdout) : stdout
    if (unprinted !== '' && !this.#isKilled) node.onStdout(unprinted)
    this.#run.crashPoints?.endStep(node.name)
    if (this.#isKilled) return
    node.hasTimer = wakeMicros !== undefined
    node.endStep(hasPendingWork, waitingSyncs > 0)
    if (failure !== undefined) node.onFailure(failure, cause)
    // The disk may have changed its speed while this step was blocked.
    const isOutdated = waitingSyncs > 0 && syncMicros !== this.#syncMicros
    ;[this.#wakeMicros, this.#wakesFor] = isOutdated ? [0, 'files'] : [wakeMicros, wakesFor]
  }

  /** @returns what the node printed after its last file operation */
  *#applyInOrder(stdout: string): Generator<void, string> {
    const { injector, disks, timeline, crashPoints } = this.#run
    const node = this.#node
    const lines = stdout.split(/(?<=\n)/)
    let printed = 0
    for (const operation of this.#operations) {
      if (operation.linesBefore > printed)
        node.onStdout(lines.slice(printed, operation.linesBefore).join(''))
      printed = operation.linesBefore
      const path = 'path' in operation ? operation.path : this.#paths.get(operation.inode)
      if (!this.#isKilled && path !== undefined) crashPoints?.reachFile(node.name, operation, path)
      if (operation.kind === 'sync' && !this.#isKilled) injector.fire('sync', node.name)
      if (
        operation.kind === 'sync' &&
        !operation.isAsync &&
        !this.#isKilled &&
        this.#syncMicros > 0
      ) {
        this.#blockedMicros = timeline.nowMicros
        node.block()
        yield
      }
      if (this.#isKilled) break
      disks.get(node.name)?.apply(operation)
      this.#applied += 1
      this.#noteInTrace(operation)
      if (operation.kind === 'sync' || operation.kind === 'open') continue
      if (node.step) node.step.hasWritten = true
      injector.fire('write', node.name)
      if (this.#isKilled) break
    }
    return lines.slice(printed).join('')
  }

  #noteInTrace(operation: ReportedOperation): void {
    const { kind } = operation
    if (kind === 'open') this.#paths.set(operation.inode, operation.path)
    const path = 'inode' in operation ? this.#paths.get(operation.inode) : undefined
    if (path !== undefined && kind !== 'open')
      this.#run.trace.file(this.#node.name, path || '.', kind === 'sync' ? 'sync' : 'write')
  }

  #setTimer(): void {
    const { timeline, trace } = this.#run
    timeline.cancel(this.#timer)
    this.#timer = undefined
    if (this.#isPaused || this.#isKilled) return
    if (this.#blockedMicros !== undefined)
      return this.#awaitSync(this.#blockedMicros + this.#syncMicros)
    if (this.#wakeMicros === undefined) return
    // A timer takes at least a microsecond, so that one that is always due cannot stop the clock.
    const delayMicros = Math.max(
      1,
      this.#clock.globalAt(Math.ceil(this.#wakeMicros)) - timeline.nowMicros,
    )
    this.#timer = timeline.after(delayMicros, () => {
      this.#timer = undefined
      this.#wakeMicros = undefined
      // Asynchronous work continues the handling of a message.
      if (this.#wakesFor) return this.#step(undefined, false, this.#wakesFor)
      this.#node.step = undefined
      trace.add({ kind: 'timeout', who: this.#node.name })
      this.#step(undefined)
    })
  }

  #awaitSync(endMicros: Micros): void {
    const { timeline } = this.#run
    if (endMicros === Number.POSITIVE_INFINITY) return
    this.#timer = timeline.after(endMicros - timeline.nowMicros, () => {
      this.#timer = undefined
      this.#blockedMicros = undefined
      this.#continue()
    })
  }
}

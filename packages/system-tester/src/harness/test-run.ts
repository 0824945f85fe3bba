import { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { NodeDisk } from '../disk/node-disk.ts'
import { newServices } from '../maelstrom/services/services.ts'
import { type HolderReport, holderReportStart } from '../messages/holder-reports.ts'
import { type JsonObject, jsonText } from '../messages/json.ts'
import type { FailureCause, OwnDisk } from '../messages/lockstep.ts'
import type { SocketCall } from '../messages/sockets.ts'
import type { Invocation, Service, SystemHosts, Workload } from '../messages/workload.ts'
import { servicesOf } from '../messages/workload.ts'
import { backoffMicrosOf, probingMicrosOf } from './backoff.ts'
import { CatchUp } from './catch-up.ts'
import { ClientCalls } from './client-calls.ts'
import { CommitQuorums, majorityStores, type QuorumContext } from './commit-quorums.ts'
import { ConflictingCommits } from './conflicting-commits.ts'
import { Connections } from './connections/connections.ts'
import { CrashPoints } from './crash-points.ts'
import { DelaySchedule } from './delays.ts'
import { Facts } from './facts.ts'
import { FaultInjector } from './fault-injector.ts'
import { type FinalRounds, recoveryLimitMicros, retryFinalRequests } from './final-rounds.ts'
import { FreshRequests } from './fresh-requests.ts'
import { Holders } from './holders/holders.ts'
import { IncidentLog } from './incident-log.ts'
import { withoutLateReplies } from './late-replies.ts'
import { isClient, type Message, parseLine } from './message.ts'
import { maxFailoverMicros, minorityOutagesOf } from './minority-outages.ts'
import { type NodeContext, NodeUnderTest } from './node-under-test.ts'
import { Operator } from './operator.ts'
import { replicasKeepEntries } from './replica-facts.ts'
import { RestoredData } from './restored-data.ts'
import { inAnyOrderOfSenders } from './resume-order.ts'
import { clientsApartFrom } from './role-faults.ts'
import { lookAgain, mayLookAgain } from './second-look.ts'
import { hostsOf, workloadNamed } from './settings.ts'
import { Shutdowns } from './shutdowns.ts'
import { awaitStalledRequests, hasStalledRequests } from './stalled-requests.ts'
import { StartUp } from './start-up.ts'
import { SystemSupervisor, stopsCrashing } from './system-supervisor.ts'
import type { SystemTestPlan } from './system-test-plan.ts'
import { parseTestFault, requestsIn, waitsForFirstStart } from './test-fault.ts'
import { TestNetwork } from './test-network.ts'
import { TestTrace } from './test-trace.ts'
import { Timeline } from './timeline.ts'
import { WorkloadClients } from './workload-clients.ts'

/** Callbacks that follow a run as it happens. */
export interface RunListeners {
  readonly logged?: NodeContext['logged']
  readonly sent?: ((line: string) => void) | undefined
  readonly received?: ((line: string) => void) | undefined
}

interface RunOptions extends RunListeners, Pick<NodeContext, 'spawn'> {
  /** The mean time that a message between nodes takes besides its latency. */
  readonly overheadMicros: Micros
  /** By node. Without them, a power loss keeps every write. */
  readonly disks?: ReadonlyMap<string, NodeDisk>
  /** @internal The disk of a node that is not among `disks`. */
  readonly ownDiskOf?: ((node: string) => OwnDisk | undefined) | undefined
  /** Removes the files of a node that is down. */
  readonly emptyDirectory?: (node: string) => void
  /** Present if the run follows the real clock. */
  readonly realTime?: { readonly usesSockets: boolean }
}

/** A node broke the protocol, or reported a fact that violates a property. That ends the run. */
export interface NodeFailure {
  /** Besides the causes that an adapter reports, the node may have failed its set-up, or sent a bad line, reply or fact. */
  readonly kind?: FailureCause['kind'] | 'set-up' | 'silent set-up' | 'line' | 'reply' | 'fact'
  readonly exitCode?: number
  readonly property?: string | undefined
  readonly node: string
  /** One sentence, which begins with the node's name. */
  readonly text: string
  /** Whether it would take as long again to find out. */
  readonly isSlowToFind: boolean
}

const recoveryMicros = 10 * microsPerSecond
/** Enough for every node to be asked once more, and for that request to time out. */
const lastProbeMicros = 15 * microsPerSecond
/** In real time there are no steps that tell which facts belong together. */
const sameChangeInRealTimeMicros = 500_000
/** A process that is ready may still be connecting, or be taking its first lease. */
const startUpMicros = 500_000
const maxWarnings = 100
const maxInFlightBytes = 512 << 20

/**
 * One run of a test: it starts the nodes, sends the plan's requests, injects its faults, lets the nodes
 * recover, and reads from them once more. It does no I/O. Whoever moves its timeline decides if time is real.
 */
export class TestRun {
  /** Once the nodes are ready, it lacks the requests that they do not support, if it may skip them. */
  plan: SystemTestPlan
  readonly workload: Workload
  readonly timeline = new Timeline()
  readonly trace = new TestTrace(this.timeline)
  readonly nodes: ReadonlyMap<string, NodeUnderTest>
  readonly clients: WorkloadClients
  readonly injector: FaultInjector
  readonly operator: Operator
  /** @internal */
  readonly supervisor: SystemSupervisor
  /** @internal */
  readonly restored = new RestoredData(this.timeline, this.trace)
  readonly quorums: CommitQuorums
  readonly network: TestNetwork
  /** Only a system has them. */
  readonly connections: Connections | undefined
  /** @internal Only a system has them. */
  readonly crashPoints: CrashPoints | undefined
  /** @internal */
  readonly finalRounds: FinalRounds = {}
  /** @internal */
  readonly fresh: FreshRequests = new FreshRequests(this)
  /** @internal Only a system with a lock or an election has them. */
  readonly holders: Holders | undefined
  /** What the user should know about the nodes, although it violates nothing. */
  readonly warnings = new Set<string>()
  /** What the nodes did outside virtual time that may hide a bug, in a sentence each. */
  readonly uncontrolled = new Set<string>()
  /** @internal */
  readonly incidents = new IncidentLog(this.timeline)
  readonly facts = new Facts()
  readonly delays: DelaySchedule
  readonly realTime: RunOptions['realTime']
  readonly disks: ReadonlyMap<string, NodeDisk>
  /** Messages that involve a client, and all others. */
  readonly messageCounts = { clients: 0, servers: 0 }
  failure: NodeFailure | undefined
  /** Undefined unless the cluster as a whole has recovered. */
  catchUp: CatchUp | undefined
  isOver = false
  readonly #options: RunOptions
  readonly #calls: ClientCalls
  readonly #conflicts: ConflictingCommits
  readonly #services: ReadonlyMap<string, Service>
  readonly #shutdowns: Shutdowns
  readonly #startUp: StartUp

  constructor(plan: SystemTestPlan, options: RunOptions) {
    const { settings } = plan
    const { timeline, trace } = this
    const random = new Random(plan.seed)
    this.plan = plan
    this.workload = workloadNamed(settings.workload)
    this.#options = options
    this.realTime = options.realTime
    this.disks = options.disks ?? new Map()
    this.delays = new DelaySchedule(plan.delays, timeline, random.split('delays'))
    this.#services = newServices(random.split('services'))
    this.#calls = new ClientCalls(timeline, (src, dest, body) => this.#sendBody(src, dest, body))
    this.network = new TestNetwork({
      settings,
      timeline,
      random: random.split('network'),
      drawsByTime: plan.isSwarm === true,
      overheadMicros: options.overheadMicros,
      arrive: (message) => this.#arrive(message),
      lose: (message, lostBecause) =>
        trace.add({ kind: 'lost', who: message.dest, lostBecause }, message.line, message),
    })
    this.crashPoints = this.workload.system && this.#newCrashPoints(this.workload.system)
    this.connections = this.workload.system && this.#newConnections()
    const context = this.#nodeContext(random)
    this.nodes = new Map(settings.nodeIds.map((name) => [name, new NodeUnderTest(name, context)]))
    this.holders = this.#newHolders()
    const malformed = (node: string, why: string) =>
      this.#fail(node, `sent a malformed reply: ${why}`, { kind: 'reply' })
    const { facts, workload, nodes } = this
    const calls = this.#calls
    this.operator = new Operator({ nodeIds: settings.nodeIds, timeline, calls, facts, malformed })
    this.quorums = new CommitQuorums(this.#quorumContext(majorityStores))
    this.#conflicts = new ConflictingCommits(this.#quorumContext(replicasKeepEntries))
    this.supervisor = this.#newSupervisor()
    const { supervisor } = this
    this.#shutdowns = new Shutdowns({ plan, timeline, nodes, supervisor })
    // The name of a stream decides its numbers, so another name would change the run of every seed.
    this.injector = this.#newInjector(random.split('nemesis'))
    this.clients = new WorkloadClients({ workload, settings, timeline, trace, calls, malformed })
    this.#startUp = new StartUp({
      plan,
      workload,
      timeline,
      calls,
      injector: this.injector,
      supervisor,
      failed: (node, { why, kind }) => this.#fail(node, why, { kind }),
      ready: () => this.#beginTest(),
    })
  }

  #newSupervisor(): SystemSupervisor {
    const { timeline, trace, nodes, plan } = this
    return new SystemSupervisor({
      settings: plan.settings,
      timeline,
      trace,
      nodes,
      incidents: this.incidents,
      refresh: (host) => this.injector.refresh(host),
      hasStarted: (host) => this.#startUp.hasFinished(host),
      struck: () => this.injector.struck,
      keepsCrashing: (host, why, cause) =>
        this.#fail(host, why, { ...cause, property: stopsCrashing }),
    })
  }

  #newInjector(random: Random): FaultInjector {
    const { connections, timeline, trace, network, nodes, facts, holders, operator } = this
    const diskOf = (node: string) => this.disks.get(node) ?? this.#options.ownDiskOf?.(node)
    return new FaultInjector({
      settings: this.plan.settings,
      connections,
      timeline,
      trace,
      network,
      nodes,
      facts,
      holders,
      operator,
      supervisor: this.supervisor,
      shutdowns: this.#shutdowns,
      random,
      losePower: (node, own) => diskOf(node)?.losePower(own) ?? [],
      emptyDirectory: (node) => this.#emptyDirectory(node),
    })
  }

  #quorumContext(property: string): QuorumContext {
    const { timeline, facts, operator, nodes, plan } = this
    return {
      servers: hostsOf(plan.settings).servers.flatMap((name) => nodes.get(name) ?? []),
      timeline,
      facts,
      operator,
      violated: (node, why) => this.#fail(node, why, { kind: 'fact', property }),
    }
  }

  #newCrashPoints(system: SystemHosts): CrashPoints {
    return new CrashPoints({
      system,
      isCalm: () => this.timeline.testMicros > startUpMicros && this.injector.struck.length === 0,
      isReady: (host) => this.nodes.get(host)?.isReady ?? false,
      isStarting: (host) => this.#startUp.isWatched(host),
      isRunning: (host) => this.nodes.get(host)?.hasProcess ?? false,
      fire: (trigger, host, moment) => this.injector.fireAtPoint(trigger, host, moment),
    })
  }

  #newConnections(): Connections {
    const { timeline, trace, network, delays, plan, crashPoints } = this
    return new Connections({
      crashPoints,
      timeline,
      trace,
      network,
      delays,
      killAlwaysResets: plan.killAlwaysResets === true,
      warn: (node, words) => this.warn(node, words),
      sessionLost: (session) => this.holders?.sessionLocks.sessionLost(session),
      missed: (host, resource) =>
        this.incidents.add(this.nodes.get(host) as NodeUnderTest, resource),
      deliver: (message) => {
        if (message.body.type === 'data') {
          this.#countMessage('servers')
          this.holders?.dataArrived(message)
        }
        this.#arrive(message)
      },
    })
  }

  #newHolders(): Holders | undefined {
    const { timeline, trace, nodes } = this
    const leases = this.workload.system?.leases
    return (
      leases &&
      new Holders({
        leases,
        hasNoFaults: this.plan.faults.length === 0,
        timeline,
        trace,
        nodes,
        fire: (trigger, host) => this.injector.fire(trigger, host),
        violated: ({ host, why, property }) => this.#fail(host, why, { kind: 'fact', property }),
      })
    )
  }

  #nodeContext(random: Random): NodeContext {
    const { timeline, trace, plan } = this
    const options = this.#options
    return {
      timeline,
      trace,
      delays: this.delays,
      spawn: options.spawn,
      logged: options.logged,
      started: (node) => this.#processStarted(node),
      crashed: ({ name, unreadSockets }) => {
        this.facts.replicas.crashed(name)
        this.holders?.crashed(name, this.supervisor.isDown(name))
        this.crashPoints?.crashed(name)
        this.connections?.killed(name, unreadSockets)
        this.supervisor.processEnded(name)
      },
      exited: (node, why, cause) => !this.isOver && this.supervisor.exited(node, why, cause),
      printed: (node, line) => this.#printed(node, line),
      reported: (node, text) => this.#reported(node, text),
      isService: ({ name }) => servicesOf(this.workload).includes(name),
      logEndsInOldTerm: ({ name }) => this.facts.replicas.endsInOldTerm(name),
      resumeOrder: ({ name }, messages) =>
        plan.resumesInArrivalOrder
          ? messages
          : inAnyOrderOfSenders(
              messages,
              random.split('resume').split(name).split(timeline.testMicros),
            ),
      failed: (node, why, cause) => this.#fail(node.name, why, cause),
    }
  }

  #emptyDirectory(node: string): void {
    this.#options.emptyDirectory?.(node)
    this.facts.replicas.forget(node)
  }

  start(): void {
    this.#startUp.begin()
  }

  /** @param words follow the node's name */
  warn(node: string, words: string): void {
    if (this.warnings.size < maxWarnings) this.warnings.add(`${node} ${words}`)
  }

  /** Kills the nodes. */
  stop(): void {
    if (!this.isOver && !this.failure) this.injector.abandon()
    this.isOver = true
    for (const node of this.nodes.values()) node.kill()
  }

  #processStarted(node: NodeUnderTest): void {
    this.connections?.started(node.name)
    this.clients.restarted(node.name)
    this.supervisor.processStarted(node)
    this.#startUp.setUp(node)
  }

  #beginTest(): void {
    const { skipsUnsupported, ...plan } = this.plan
    const parse = (spec: string) => parseTestFault(spec, plan.settings.nodeIds)
    const isSupported = (spec: string) =>
      requestsIn(parse(spec)).every((kind) => this.facts.supports(kind))
    const isKept = (spec: string) => isSupported(spec) || plan.settings.faults.includes(spec)
    if (skipsUnsupported) this.plan = { ...plan, faults: plan.faults.filter(isKept) }
    this.timeline.beginTest()
    for (const fault of this.plan.faults.map(parse))
      if (!waitsForFirstStart(fault)) this.injector.schedule(fault)
    this.#scheduleRequest(0)
  }

  #scheduleRequest(index: number): void {
    const { timeline, clients, plan } = this
    const request = plan.requests[index]
    if (!request) return void timeline.at(plan.endMicros, () => this.#endRequests())
    timeline.at(request.atMicros, () => {
      clients.offer(request.client, request)
      this.#scheduleRequest(index + 1)
    })
  }

  #endRequests(): void {
    const { plan, clients, injector, fresh } = this
    clients.drain(() => {
      if (plan.control) fresh.send(() => this.stop())
      else if (plan.awaitsFaults) injector.awaitEnd(() => this.#endFaults())
      else this.#endFaults()
    })
  }

  /** The recovery begins only when the shutdowns that are under way have ended. */
  #endFaults(): void {
    const { injector, supervisor, clients, plan } = this
    if (this.#shutdowns.isUnderWay || supervisor.supervisedHosts > 0) injector.stop()
    this.#shutdowns.awaitEnd(() => {
      supervisor.faultsEnded(recoveryLimitMicros(this))
      if (injector.stayingDown.size > 0)
        clients.keepOnly(clientsApartFrom(plan.settings, injector.stayingDown))
      this.#recover()
    })
  }

  #finish(): void {
    const { supervisor, catchUp, clients, workload, holders } = this
    supervisor.awaitCalm(() => {
      const invocations = workload.finalInvocations?.(clients.history) ?? (holders && [])
      if (invocations && catchUp?.lagging.length === 0 && mayLookAgain(this))
        lookAgain(this, invocations, () => this.#finish())
      else if (this.#mustCheckEachType()) this.fresh.send(() => this.stop())
      else this.stop()
    })
  }

  /** A run that has failed already ends as it is. */
  #mustCheckEachType(): boolean {
    const { workload, clients, injector, finalRounds, catchUp, holders } = this
    const hasFailed = finalRounds.gaveUp || catchUp?.lagging.length || holders?.deferred.length
    return !!workload.checksEachType && clients.canSend && injector.struck.length > 0 && !hasFailed
  }

  #recover(): void {
    const { workload, clients, injector, holders, timeline } = this
    if (holders) holders.faultsEndedMicros = timeline.testMicros
    const invocations = workload.finalInvocations?.(clients.history) ?? (holders && [])
    const probes = invocations ? undefined : workload.probes?.(clients.history)
    // After a permanent crash, we cannot demand that the node recovers.
    if (!invocations && !workload.checksEachType && injector.hasLastingCrash)
      return this.#afterStalledRequests(() => this.#probeMajority(probes))
    const checksRecovery = invocations || probes || this.facts.replicas.measure
    if (checksRecovery || workload.checksEachType || hasStalledRequests(this)) injector.stop()
    if (!checksRecovery) this.#afterStalledRequests(() => this.#finish())
    else if (probes) clients.probe(probes, () => this.#awaitEachNode(probes), probingMicrosOf(this))
    else if (invocations && workload.hasSettled)
      retryFinalRequests(this, invocations, () => this.#awaitEachNode(undefined))
    else this.#finishAfter(recoveryMicros + backoffMicrosOf(this))
  }

  #afterStalledRequests(goOn: () => void): void {
    if (hasStalledRequests(this)) awaitStalledRequests(this, goOn)
    else goOn()
  }

  /** Sends the final requests once. The nodes get the full time to spread a write that they have acknowledged late. */
  #finishAfter(waitMicros: Micros): void {
    const { timeline, workload, clients } = this
    timeline.after(waitMicros, () => {
      const leftMicros = clients.lateReplyMicros + recoveryMicros - timeline.nowMicros
      if (leftMicros > 0) return this.#finishAfter(leftMicros)
      this.#afterStalledRequests(() => {
        clients.ignoreLateReplies()
        const invocations = workload.finalInvocations?.(clients.history) ?? []
        clients.finish(invocations, () => this.#awaitEachNode(undefined))
      })
    })
  }

  /** If only a minority is still affected, and the others have not served since, they get the time that a failover may take. */
  #probeMajority(probes: (() => Invocation) | undefined): void {
    const outage = minorityOutagesOf(this).find(({ toMicros }) => !Number.isFinite(toMicros))
    if (!probes || !outage || outage.hasServed) return this.#finish()
    const leftMicros = Math.max(0, outage.fromMicros + maxFailoverMicros - this.timeline.testMicros)
    this.clients.probe(probes, () => this.stop(), leftMicros + lastProbeMicros)
  }

  #awaitEachNode(probes: (() => Invocation) | undefined): void {
    const history = withoutLateReplies(this.clients.history)
    if (!probes) this.clients.ignoreLateReplies()
    const isStalled = probes && !history.some(({ isFinal, type }) => isFinal && type === 'ok')
    if (isStalled) return this.stop()
    this.catchUp = new CatchUp(this, probes !== undefined)
    this.catchUp.wait(probes, () => this.#finish())
  }

  #reported({ name: node, hasHeardPeer }: NodeUnderTest, text: string): void {
    const effect = this.facts.note(node, text, hasHeardPeer, {
      nowMicros: this.timeline.nowMicros,
      sameChangeMicros: this.realTime ? sameChangeInRealTimeMicros : 0,
    })
    if ('why' in effect)
      return this.#fail(node, effect.why, { kind: 'fact', property: effect.property })
    this.quorums.reported(node)
    this.#conflicts.reported(node)
    // The fault strikes after the node's step.
    for (const trigger of effect.triggers)
      this.timeline.after(0, () => this.injector.fire(trigger, node))
  }

  #printed(node: NodeUnderTest, line: string): void {
    if (this.isOver) return
    if (this.holders && line.startsWith(holderReportStart))
      return this.holders.note(node.name, JSON.parse(line) as HolderReport)
    if (this.connections && !line.startsWith('{"src"')) {
      this.#options.sent?.(`${node.name} ${line}`)
      const dest = this.connections.call(node.name, JSON.parse(line) as SocketCall)
      return dest === undefined ? undefined : this.#fireAfterSend(node, dest)
    }
    const parts = parseLine(
      line,
      (name) => this.nodes.has(name) || this.#services.has(name) || this.#calls.exists(name),
    )
    if (typeof parts === 'string') return this.#fail(node.name, parts, { kind: 'line' })
    if (!this.#mayReply(node.name, parts.body)) return
    this.#send(node.name, parts, line.trimEnd())
    if (this.network.inFlightBytes > maxInFlightBytes)
      this.#fail(
        node.name,
        `flooded the network: more than ${maxInFlightBytes >> 20} MB are in flight`,
        { kind: 'stuck' },
      )
    if (!this.isOver) this.#fireAfterSend(node, parts.dest)
  }

  /** A client that runs inside a server stands for that server's API, so its reply is a crash point. */
  #mayReply(host: string, { type }: JsonObject): boolean {
    const { crashPoints, workload } = this
    const request = typeof type === 'string' && /^(.+)_ok$/.exec(type)?.[1]
    // After a slow start, the reply to `init` comes when the host already counts as ready.
    if (!crashPoints || !request || request === 'init' || !this.nodes.get(host)?.isReady)
      return true
    const output = { words: `replies to ${request}`, isRead: workload.readOnly.includes(request) }
    return !workload.system?.servers.includes(host) || crashPoints.reach(host, output)
  }

  #fireAfterSend(node: NodeUnderTest, dest: string): void {
    const isAck = node.step?.hasWritten && node.step.sender === dest
    this.injector.fire('send', node.name)
    if (isAck) this.injector.fire('ack', node.name)
  }

  #sendBody(src: string, dest: string, body: JsonObject): void {
    this.#send(src, { src, dest, body }, jsonText({ src, dest, body }))
  }

  #send(
    from: string,
    { src, dest, body }: Pick<Message, 'src' | 'dest' | 'body'>,
    line: string,
  ): void {
    this.#countMessage(isClient(src) || isClient(dest) ? 'clients' : 'servers')
    this.#options.sent?.(line)
    this.network.send({
      from,
      src,
      dest,
      body,
      line,
      sentMicros: this.timeline.testMicros,
      sentIn: this.trace.latestOf(from),
    })
  }

  /** The fresh requests are not among the operations, so their messages would distort the messages per operation. */
  #countMessage(kind: 'clients' | 'servers'): void {
    if (!this.fresh.hasBegun) this.messageCounts[kind] += 1
  }

  #arrive(message: Message): void {
    const { src, dest, body, line } = message
    this.#options.received?.(line)
    const node = this.nodes.get(dest)
    if (node) return node.receive(message)
    this.trace.add({ kind: 'deliver', who: dest }, line, message)
    const service = this.#services.get(dest)
    if (!service) return this.#calls.receive(message)
    // A node may put any name in `src`, and two services must not answer each other for ever.
    if (!this.#services.has(src))
      this.#sendBody(dest, src, { ...service(src, body), in_reply_to: body.msg_id })
  }

  #fail(
    node: string,
    why: string,
    cause: Pick<NodeFailure, 'kind' | 'exitCode' | 'property'>,
  ): void {
    if (this.isOver) return
    this.failure = { ...cause, node, text: `${node} ${why}`, isSlowToFind: cause.kind === 'stuck' }
    this.stop()
  }
}

export { dropFirst } from '@quorate/primitives/drop-first'
export { fromHex, toHex } from '@quorate/primitives/hex'
export { addAll, maxOf, minOf } from '@quorate/primitives/long-lists'
export { Random } from '@quorate/primitives/random'
export { doubleSha256, sha256 } from '@quorate/primitives/sha256'
export type { ChannelFaults, Channels } from './channels.ts'
export type {
  CheckWorld,
  OpeningEvent,
  WorldBound,
  WorldBounds,
  WorldClient,
  WorldCommand,
} from './check-world.ts'
export type { Checker, CheckerContext, Invariant, Moment, Violation } from './checker.ts'
export { clientSigner, signedRequest } from './client-signature.ts'
export { type Coalition, coalitionOf } from './coalition.ts'
export type { DefinedProtocol } from './complete-protocol.ts'
export { type DesignAxes, designAxes } from './design-axes.ts'
export type { Evidence, SometimesCondition } from './evidence.ts'
export { type ExpiringKeys, expiringKeysOf } from './expiring-keys.ts'
export type { FastPath, FastPathHost } from './fast-path.ts'
export type { Goal } from './goal.ts'
export type { AttackerHost, Digest, Host, Signature } from './host.ts'
export {
  type LogPosition,
  type Micros,
  microsPerMillisecond,
  microsPerSecond,
  type NodeId,
  type RequestId,
} from './identity.ts'
export {
  type AnyNode,
  type AnyNodeClass,
  type MachineClass,
  type MachineSchema,
  machine,
  withFields,
} from './machine.ts'
export type { Outcome, Output, Reply } from './output.ts'
export {
  type ParameterDeclaration,
  type ParameterDeclarations,
  type ParameterValues,
  parameterValues,
} from './parameters.ts'
export type { Picture, PictureItems, PictureKind } from './pictures/picture.ts'
export type { Choice, Opinion, Sample } from './pictures/population.ts'
export type { SlotsBlock, SlotsPosition } from './pictures/slots.ts'
export type {
  BallotSummary,
  BlockSummary,
  Caption,
  ChainSummary,
  FaultState,
  LogCell,
  LogSummary,
  MessageSummary,
  NodeSummary,
  Period,
  Presentation,
  RelayedOrderSummary,
  ValueMeaning,
  VotesSummary,
  VotingPhase,
} from './presentation.ts'
export type {
  Attack,
  Awaited,
  BrokenAssumption,
  ClientRule,
  ExecutedBatches,
  Membership,
  Mutant,
  NodeStatus,
  Protocol,
  RateBound,
  RequestForms,
  Resilience,
  StoredLog,
} from './protocol.ts'
export { protocolErrorText, thrownText } from './protocol-error.ts'
export type { ProtocolNode } from './protocol-node.ts'
export { requestId } from './request-id.ts'
export { membersOf, type Role, type Roles, roleOf } from './roles.ts'
export * from './schema/index.ts'
export { microsUntilSlot, slotAt } from './slots.ts'
export type { SnapshotHandle, SnapshotHead, SnapshotStore } from './snapshot-store.ts'
export type {
  ClientContext,
  CommandModel,
  GoalView,
  LivenessGoal,
  Monitor,
  MonitorEvent,
  RequestEvent,
} from './specification.ts'
export { stakeShare, stakesOf } from './stake.ts'
export type { StateMachine } from './state-machine.ts'
export { successionDelay } from './succession.ts'
export type { Trigger } from './trigger.ts'
export { lotteryOf, type VerifiableLottery } from './verifiable-lottery.ts'

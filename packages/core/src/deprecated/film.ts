/** `quorate/film`, the earlier name of `quorate/recording`. */

export {
  /** @deprecated Use `recordCounterexample`. */
  recordCounterexample as filmOfCounterexample,
} from '../recording/counterexample-recording.ts'
export {
  /** @deprecated Use `emptyRecording`. */
  emptyRecording as blankFilm,
} from '../recording/empty-recording.ts'
export type {
  /** @deprecated Use `FamilyRecording`. */
  FamilyRecording as FamilyFilm,
  /** @deprecated Use `HistoryOperation`. */
  HistoryOperation as FilmedOperation,
  /** @deprecated Use `HistoryRecording`. */
  HistoryRecording as FilmedHistory,
  /** @deprecated Use `RecordedBallot`. */
  RecordedBallot as FilmedBallot,
  /** @deprecated Use `RecordedBlock`. */
  RecordedBlock as FilmedBlock,
  /** @deprecated Use `RecordedChain`. */
  RecordedChain as FilmedChain,
  /** @deprecated Use `RecordedHearsay`. */
  RecordedHearsay as FilmedHearsay,
  /** @deprecated Use `RecordedTip`. */
  RecordedTip as FilmedTip,
  /** @deprecated Use `RecordedVotes`. */
  RecordedVotes as FilmedVotes,
} from '../recording/family-recording.ts'
export {
  /** @deprecated Use `recordHistory`. */
  recordHistory as filmOfHistory,
} from '../recording/history-recording.ts'
export * from '../recording/index.ts'
export type {
  /** @deprecated Use `RecorderOptions`. */
  RecorderOptions as CameraOptions,
} from '../recording/recorder.ts'
export {
  /** @deprecated Use `Recorder`. */
  Recorder as Camera,
} from '../recording/recorder.ts'
export type {
  /** @deprecated Use `FaultInterval`. */
  FaultInterval as FilmedFault,
  /** @deprecated Use `RecordedChange`. */
  RecordedChange as FilmedChange,
  /** @deprecated Use `RecordedLog`. */
  RecordedLog as FilmedLog,
  /** @deprecated Use `RecordedMark`. */
  RecordedMark as FilmedMark,
  /** @deprecated Use `RecordedMessage`. */
  RecordedMessage as FilmedMessage,
  /** @deprecated Use `RecordedNodeState`. */
  RecordedNodeState as FilmedGlance,
  /** @deprecated Use `RecordedProtocol`. */
  RecordedProtocol as FilmedProtocol,
  /** @deprecated Use `RecordedVerdict`. */
  RecordedVerdict as FilmedVerdict,
  /** @deprecated Use `Recording`. */
  Recording as Film,
  /** @deprecated Use `RecordingStep`. */
  RecordingStep as FilmedStep,
} from '../recording/recording.ts'
export {
  /** @deprecated Use `SeekableRecording`. */
  SeekableRecording as FilmedRun,
} from '../recording/seekable-recording.ts'

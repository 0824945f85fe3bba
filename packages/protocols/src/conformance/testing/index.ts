export { hostConformance } from './host-conformance.ts'
export type { HostConfig, HostListener, HostUnderTest, SystemUnderTest } from './host-under-test.ts'
export { probeProtocol } from './probe.declaration.ts'

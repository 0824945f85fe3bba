export * from '@quorate/simulator/causality'

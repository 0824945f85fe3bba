export * from '@quorate/state-machines'

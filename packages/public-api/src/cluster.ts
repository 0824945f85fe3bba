export * from '@quorate/cluster'

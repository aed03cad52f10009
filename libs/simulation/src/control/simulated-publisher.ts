/** Performs the tasks of `Publishing` in virtual time, as the publisher of apps/coordinator does on a real bus. */
import { type PublishedCommand, Publishing, type PublishingTask, type PublishingView } from '@muster/membership';
import type { SimulatedProcess } from '../simulated-process.js';
import type { Planned } from '../virtual-clock.js';
import { type KafkaModel, PUBLISH_MS_MAX } from './kafka-model.js';

export interface SimulatedPublisherOptions {
  readonly process: SimulatedProcess;
  readonly kafka: KafkaModel;
  readonly view: () => PublishingView;
  /** Calls back with whether it was agreed. */
  readonly propose: (command: PublishedCommand, done: (isAgreed: boolean) => void) => void;
}

export class SimulatedPublisher {
  private publishing: Publishing;
  private pause: Planned | null = null;

  constructor(private readonly options: SimulatedPublisherOptions) {
    this.publishing = new Publishing(options.view);
  }

  /** Resets all state, as a restart does. */
  begin(): void {
    this.publishing = new Publishing(this.options.view);
    this.pause = null;
  }

  /** Call after changes were applied. */
  wake(): void {
    this.perform(this.publishing.wake());
  }

  /** The mandate has changed. */
  hurry(): void {
    this.pause?.cancel();
    this.perform(this.publishing.hurry());
  }

  private perform(task: PublishingTask | null): void {
    const { process, kafka, propose } = this.options;
    switch (task?.kind) {
      case undefined:
        return;
      case 'pause':
        this.pause = process.wakeAfter(task.pauseMs, () => this.settled(true));
        return;
      case 'propose':
        return propose(task.command, (isAgreed) => this.settled(isAgreed));
      case 'changes':
        return this.acknowledged(kafka.publish(task.changes));
      case 'members':
        return this.acknowledged(kafka.publishMembers(task.members));
    }
  }

  private acknowledged(afterMs: number | null): void {
    this.options.process.wakeAfter(afterMs ?? PUBLISH_MS_MAX, () => this.settled(afterMs !== null));
  }

  private settled(isDone: boolean): void {
    this.perform(isDone ? this.publishing.done() : this.publishing.failed());
  }
}

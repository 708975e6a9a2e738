# The judge's application of Sidekiq, with default settings. A worker requires this file; run by itself, it adds jobs.
# judge_queues_test.go describes the environment and the output.
require "sidekiq"

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)

def finishing? = File.exist?(ENV.fetch("FINISH"))

class Job
  include Sidekiq::Worker

  def perform(number)
    sleep 0.25 unless finishing?
    $stdout.write "ran #{number}\n"
  end
end

def add(number)
  began = Time.now
  Job.perform_async(number)
  puts "added #{number} #{Time.now - began}"
  true
rescue Redis::BaseError => e
  puts "failed #{number} #{e.message}"
  false
end

if $PROGRAM_NAME == __FILE__
  backlog = Integer(ENV.fetch("BACKLOG"))
  (1..).each do |number|
    last = finishing?
    break if add(number) && last

    sleep 0.1 if number >= backlog
  end
end

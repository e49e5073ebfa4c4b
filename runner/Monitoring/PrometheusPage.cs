using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using System.Threading;

namespace Testbed.Runner.Monitoring;

/// <summary>
/// Writes a meter's observable instruments and histograms in the text format of Prometheus. OpenTelemetry's
/// exporter for that is a prerelease, and its SDK has a fixed number of series for each instrument.
/// </summary>
public sealed class PrometheusPage : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly List<Buckets> _histograms = [];
    private readonly StringBuilder _text = new();
    private readonly Lock _lock = new();
    private Instrument? _current;    // the instrument whose header was written last
    private string _name = "";

    /// <param name="meter">Its histograms must have one label, with a string as its value.</param>
    public PrometheusPage(Meter meter)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == meter)
            {
                var buckets = instrument is Histogram<double> histogram ? new Buckets(histogram) : null;
                _histograms.AddRange(buckets is null ? [] : [buckets]);
                listener.EnableMeasurementEvents(instrument, buckets);
            }
        };
        _listener.SetMeasurementEventCallback<long>((it, value, tags, _) => OnObserved(it, value, tags));
        _listener.SetMeasurementEventCallback<double>((it, value, tags, state) =>
        {
            if (state is Buckets buckets)
            {
                buckets.Add(tags[0], value);
            }
            else
            {
                OnObserved(it, value, tags);
            }
        });
        _listener.Start();
    }

    public string Write()
    {
        lock (_lock)
        {
            _text.Clear();
            _current = null;
            _listener.RecordObservableInstruments();
            _histograms.ForEach(Write);
            return _text.ToString();
        }
    }

    public void Dispose() => _listener.Dispose();

    private void OnObserved<T>(
        Instrument instrument, T value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (instrument != _current)
        {
            var isCounter = instrument is ObservableCounter<long> or ObservableCounter<double>;
            Begin(instrument, isCounter ? "_total" : "", isCounter ? "counter" : "gauge");
        }
        Line("", value, tags);
    }

    private void Write(Buckets histogram)
    {
        Begin(histogram.Instrument, "", "histogram");
        foreach (var series in histogram.Series.Values)
        {
            var (label, count) = (series.Label, 0L);
            for (var i = 0; i < series.Counts.Length; i++)
            {
                count += series.Counts[i];
                object bound = i < histogram.Bounds.Length ? histogram.Bounds[i] : "+Inf";
                Line("_bucket", count, [label, new("le", bound)]);
            }
            Line("_sum", series.Sum, [label]);
            Line("_count", count, [label]);
        }
    }

    private void Begin(Instrument instrument, string suffix, string type)
    {
        (_current, _name) = (instrument, instrument.Name.Replace('.', '_') + suffix);
        _text.Append(
            CultureInfo.InvariantCulture,
            $"# HELP {_name} {instrument.Description}\n# TYPE {_name} {type}\n");
    }

    private void Line<T>(string suffix, T value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        _text.Append(_name).Append(suffix);
        for (var i = 0; i < tags.Length; i++)
        {
            var label = Convert.ToString(tags[i].Value, CultureInfo.InvariantCulture)!
                .Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("\n", "\\n");
            _text.Append(i == 0 ? '{' : ',').Append(tags[i].Key).Append("=\"").Append(label).Append('"');
        }
        _text.Append(CultureInfo.InvariantCulture, $"{(tags.IsEmpty ? "" : "}")} {value}\n");
    }

    /// <summary>Only one thread may record, because the counts are not updated atomically.</summary>
    private sealed class Buckets(Histogram<double> histogram)
    {
        public Instrument Instrument => histogram;

        public double[] Bounds { get; } = [.. histogram.Advice!.HistogramBucketBoundaries!];

        public ConcurrentDictionary<string, BucketSeries> Series { get; } = new(StringComparer.Ordinal);

        public void Add(KeyValuePair<string, object?> label, double value)
        {
            if (!Series.TryGetValue((string)label.Value!, out var series))
            {
                series = Series[(string)label.Value!] = new BucketSeries(label, new long[Bounds.Length + 1]);
            }
            var index = Array.BinarySearch(Bounds, value);
            series.Counts[index < 0 ? ~index : index]++;
            series.Sum += value;
        }
    }

    private sealed record BucketSeries(KeyValuePair<string, object?> Label, long[] Counts)
    {
        public double Sum { get; set; }
    }
}
